# docs/internals/releasing.md lists the variables and secrets.
name: Release
on:
  push:
    tags: ['v*']
  workflow_dispatch: # builds a release, and publishes nothing
permissions:
  contents: read
jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: tools/publish.sh --check "$TAG"
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}

  checks:
    uses: ./.github/workflows/ci.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      - run: scripts/release.sh --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --image-name "${REGISTRY:+$REGISTRY/}gq"
        env:
          REGISTRY: ${{ vars.REGISTRY }}
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: target/release
          compression-level: 0

  publish:
    if: github.event_name == 'push'
    needs: [version, checks, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write
      packages: write
      id-token: write # for PyPI
    strategy:
      fail-fast: false # a destination that failed can be repeated alone
      matrix:
        destination: ${{ fromJSON(vars.DESTINATIONS || '["github"]') }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          name: release
          path: target/release
      - run: tools/publish.sh "$DESTINATION" "$GITHUB_REF_NAME"
        env:
          DESTINATION: ${{ matrix.destination }}
          GH_TOKEN: ${{ github.token }}
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD || github.token }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          CENTRAL_TOKEN: ${{ secrets.CENTRAL_TOKEN }}
          GPG_KEY: ${{ secrets.GPG_KEY }}
          GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
      - if: matrix.destination == 'pypi'
        uses: pypa/gh-action-pypi-publish@release/v1
        with:
          packages-dir: target/pypi

  site:
    if: vars.PAGES == 'true'
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: github-pages
    permissions:
      contents: read
      pages: write
      id-token: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      - id: pages
        uses: actions/configure-pages@v5
      - run: site/build.sh --base "$BASE/" --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME"
        env:
          BASE: ${{ steps.pages.outputs.base_path }}
      - uses: actions/upload-pages-artifact@v4
        with:
          path: site/target/html
      - uses: actions/deploy-pages@v4
