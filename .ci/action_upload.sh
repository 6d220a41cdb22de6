#!/bin/sh
# action_upload.sh FOLDER: tells action.yml what to upload of the results, which stay as they are.
set -euf
results=$1
[ -d "$results" ] || exit 0
upload=$results
if [ "$INPUT_UPLOAD_NODE_DATA" != true ]; then
  upload=$results-upload
  sudo cp -al "$results" "$upload"
  cd "$upload"
  # Of the nodes' files, only these logs are masked as they are written.
  sudo find . \( -path '*/nodes/*/*' -o -path '*/nodes/*' -type f \) -prune \
    ! -regex '.*/\(node\|client\|commands\|diagnose\|agent\)\.log' -exec rm -rf {} +
fi
echo "upload=$upload" >>"$GITHUB_OUTPUT"
