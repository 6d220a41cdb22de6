name: Assay
description: Certifies a replicated store, writes the step summary and uploads the certificate.
inputs:
  target:
    description: A shipped target, or the path of a description.
    required: true
  package:
    description: The path or URL of the .deb from `./assay package`. At a release's tag or commit, the default is that release's.
    default: ""
  profile:
    description: A built-in profile, or the path of a custom one.
    default: quick
  arguments:
    description: Further arguments of `assay certify`, separated by white space, such as `--allow-untested power-loss`.
    default: ""
  packages:
    description: Further packages that the store and its client need.
    default: ""
  artifact:
    description: The name of the uploaded certificate.
    default: assay-certificate
  state:
    description: A name under which the cache keeps what earlier runs covered and found. By default nothing is kept.
    default: ""
  upload-node-data:
    description: With "true", the artifact also has the nodes' data and files, which may hold credentials.
    default: "false"
outputs:
  exit-code:
    description: The exit code of `assay certify`.
    value: ${{ steps.certify.outputs.exit-code }}
  folder:
    description: The folder that holds the certificate.
    value: ${{ steps.certify.outputs.folder }}
# Other actions are named by commit, because an organization's policy may refuse tags even here.
runs:
  using: composite
  steps:
    - if: inputs.state != ''
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae  # v5.0.5
      with:
        path: .assay-state.json
        key: assay-${{ inputs.state }}-state-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: assay-${{ inputs.state }}-state-
    - id: certify
      shell: bash
      run: '"$GITHUB_ACTION_PATH/.ci/action.sh"'
      env:
        # A composite action gets these two only through env (actions/runner#2473).
        ACTION_REF: ${{ github.action_ref }}
        ACTION_REPOSITORY: ${{ github.action_repository }}
        INPUT_TARGET: ${{ inputs.target }}
        INPUT_PACKAGE: ${{ inputs.package }}
        INPUT_PROFILE: ${{ inputs.profile }}
        INPUT_ARGUMENTS: ${{ inputs.arguments }}
        INPUT_PACKAGES: ${{ inputs.packages }}
        INPUT_STATE: ${{ inputs.state }}
    - if: always() && inputs.state != ''
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae  # v5.0.5
      with:
        path: .assay-state.json
        key: assay-${{ inputs.state }}-state-${{ github.run_id }}-${{ github.run_attempt }}
    # A step of its own, so that a cancelled suite is uploaded too.
    - id: select
      if: always() && steps.certify.outputs.folder != ''
      shell: bash
      run: '"$GITHUB_ACTION_PATH/.ci/action_upload.sh" "$FOLDER"'
      env:
        FOLDER: ${{ steps.certify.outputs.folder }}
        INPUT_UPLOAD_NODE_DATA: ${{ inputs.upload-node-data }}
    - if: always() && steps.select.outputs.upload != ''
      uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f  # v6.0.0
      with:
        name: ${{ inputs.artifact }}
        path: |
          ${{ steps.select.outputs.upload }}
          !${{ steps.select.outputs.upload }}/**/latest
