# Builds a tag and publishes it. docs/releasing.md says what has to be set up first.
name: release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

concurrency: release

jobs:
  # Only scheduled and manual runs of ci.yaml include all parts. docs/releasing.md names those that only run locally.
  tested:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      actions: read
    steps:
      - name: Require a passed full run of this commit
        run: |
          count=$(gh run list --repo "$GITHUB_REPOSITORY" --workflow ci.yaml --commit "$GITHUB_SHA" --status success \
            --json event --jq 'map(select(.event == "schedule" or .event == "workflow_dispatch")) | length')
          [ "$count" -gt 0 ] || {
            echo "no full run has passed: start one with 'gh workflow run ci.yaml --ref $GITHUB_REF_NAME', then run this again"
            exit 1
          }
        env:
          GH_TOKEN: ${{ github.token }}

  # Each image is built on its own architecture: npm installs optional addons only for the machine.
  build:
    needs: tested
    strategy:
      matrix:
        include:
          - runner: ubuntu-24.04
            files: dist/release/*
          - runner: ubuntu-24.04-arm
            files: dist/release/*-image-arm64.tar
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - name: Compare the tag with the version
        run: |
          version=$(jq -r .version package.json)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "the tag is $GITHUB_REF_NAME, but package.json has $version"; exit 1; }
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring
      # As in the Dockerfile.
      - run: npm ci --ignore-scripts && node scripts/build-addon.ts
      - run: npm run check:figures
      - run: npm run release -- --repository "$GITHUB_REPOSITORY"
      - name: Run the image's programs
        run: sudo --preserve-env env "PATH=$PATH" node test/image/run.ts dist/release/*-image-*.tar
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: ${{ matrix.files }}
          if-no-files-found: error
          overwrite: true

  site:
    needs: tested
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - id: pages
        uses: actions/configure-pages@v5
      - run: npm ci --ignore-scripts && npm run docs:site -- "$BASE"
        env:
          BASE: ${{ steps.pages.outputs.base_path }}
      - uses: actions/upload-pages-artifact@v4
        with:
          path: dist/site

  # The site shows the manual of the newest release, so a prerelease leaves it alone.
  publish-site:
    needs: [site, publish]
    if: ${{ !contains(github.ref_name, '-') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/deploy-pages@v4

  # The only job that can write to the repository and the registries. It runs no code of an npm dependency.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
      id-token: write
      attestations: write
      artifact-metadata: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/download-artifact@v8
        with:
          path: dist/release
          merge-multiple: true
      - name: Install the tools
        run: |
          micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$RUNNER_TEMP/tools" \
            crane=0.21.6 syft=1.44.0 kubernetes-helm=4.2.0
          echo "$RUNNER_TEMP/tools/bin" >> "$GITHUB_PATH"
      # npm trusts this workflow's identity, so there is no token.
      - name: Publish the images, the charts and the npm package
        run: |
          crane auth login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          scripts/publish.sh
        env:
          GH_TOKEN: ${{ github.token }}
          NPM_CONFIG_PROVENANCE: "true"
          NPM_CONFIG_ACCESS: public
      - name: Sign the provenance of all of it
        uses: actions/attest@v4
        with:
          subject-checksums: dist/published.txt
      - name: Publish the manifests and the other files
        run: |
          [[ $GITHUB_REF_NAME == *-* ]] && prerelease=true || prerelease=false
          gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1 ||
            gh release create "$GITHUB_REF_NAME" --draft --verify-tag --prerelease="$prerelease" \
              --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
          if [ "$(gh release view "$GITHUB_REF_NAME" --json isDraft --jq .isDraft)" = true ]; then
            gh release upload "$GITHUB_REF_NAME" dist/release/* --clobber
            gh release edit "$GITHUB_REF_NAME" --draft=false
          fi
        env:
          GH_TOKEN: ${{ github.token }}
