#!/bin/sh
# The steps of action.yml: installs Assay and certifies with sudo, which all faults can use.
set -euf
work=$(mktemp -d "$RUNNER_TEMP/assay-XXXXXX")
chmod 755 "$work"

fail() {
  printf 'assay: %s\n' "$2" >&2
  exit "$1"
}

download_release() (
  printf '%s\n' "$ACTION_REF" | grep -qxE 'v[0-9]+\..*\..*|[0-9a-f]{40}' ||
    fail 254 "package: expected a path or URL, or the action at a release's tag or commit, found it at \"$ACTION_REF\""
  version=$(sed -n 's/^project(assay VERSION \([0-9.]*\) .*/\1/p' "$GITHUB_ACTION_PATH/CMakeLists.txt")
  release=$GITHUB_SERVER_URL/$ACTION_REPOSITORY/releases/download/v$version
  deb=assay_${version}_$(dpkg --print-architecture).deb
  cd "$work"
  for file in SHA256SUMS "$deb"; do
    curl -fsSL -o "$file" "$release/$file" || fail 255 "cannot download $release/$file"
  done
  grep -qxF "$(sha256sum "$deb")" SHA256SUMS || fail 255 "$deb does not match the release's checksum"
  mv "$deb" assay.deb
)

case $INPUT_PACKAGE in
  '') download_release ;;
  http://* | https://*) curl -fsSL -o "$work/assay.deb" "$INPUT_PACKAGE" ;;
  *) cp -- "$INPUT_PACKAGE" "$work/assay.deb" ;;
esac
sudo apt-get update -q
# shellcheck disable=SC2086
sudo DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends \
  "$work/assay.deb" libfaketime skopeo umoci $INPUT_PACKAGES

echo "folder=$work/results" >>"$GITHUB_OUTPUT"
code=0
# Earlier steps may have logged in to a registry, set variables or added tools. Root would look elsewhere.
export DOCKER_CONFIG="${DOCKER_CONFIG:-$HOME/.docker}"
for login in "${XDG_RUNTIME_DIR:-/nonexistent}/containers" "/run/containers/$(id -u)" "$HOME/.config/containers"; do
  [ ! -f "$login/auth.json" ] || export REGISTRY_AUTH_FILE="${REGISTRY_AUTH_FILE:-$login/auth.json}"
done
# The variables go through standard input, because sudo cannot keep those such as LD_LIBRARY_PATH.
# shellcheck disable=SC2016,SC2086
(unset HOME && export -p) | sudo sh -c 'eval "$(cat)"; exec "$@"' sh \
  assay certify --target "$INPUT_TARGET" --profile "$INPUT_PROFILE" \
  --out "$work/results" ${INPUT_STATE:+--state .assay-state.json} $INPUT_ARGUMENTS || code=$?
echo "exit-code=$code" >>"$GITHUB_OUTPUT"
if [ -d "$work/results" ]; then
  sudo chown -R "$(id -u):$(id -g)" "$work/results"
  find "$work/results" -maxdepth 2 -name summary.md -exec cat {} + >>"$GITHUB_STEP_SUMMARY"
fi
exit "$code"
