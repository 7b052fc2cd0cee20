# For a tag vVERSION: tests the commit, pushes the image and the Helm charts to the repository owner's registry on GitHub,
# and drafts a release with the tarballs and the documentation site. A maintainer publishes the draft.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/ci.yaml

  build:
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    # The image takes its C library from the machine that builds it.
    container: debian:12
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
      REQUIRE_TEST_PROGRAMS: "1"
    steps:
      - name: Install the build tools
        run: apt-get -qq update && apt-get -qq -y --no-install-recommends install bzip2 ca-certificates curl gcc git jq libc6-dev
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install kubectl and Helm for the test of the release files
        run: scripts/ci-prerequisites kubectl helm
      - name: Build the release files
        run: |
          tarball="$(scripts/release)"
          if [[ "${tarball##*/}" != "portolan-${GITHUB_REF_NAME#v}-linux-$ARCHITECTURE.tar.gz" ]]; then
            echo "the tag $GITHUB_REF_NAME does not match ${tarball##*/}" >&2
            exit 1
          fi
          echo "TARBALL=$tarball" >>"$GITHUB_ENV"
      - name: Test the tarball
        run: scripts/test deploy TarballIT "-Dportolan.tarball=$TARBALL"
      - name: Build the documentation site
        if: matrix.architecture == 'amd64'
        run: |
          scripts/ci-prerequisites mdbook mdbook-mermaid lychee
          site="$(scripts/site)"
          name="portolan-${GITHUB_REF_NAME#v}-site"
          tar -czf "target/release/$name.tar.gz" -C "$site" --transform "s/^\./$name/" .
      - uses: actions/upload-artifact@v4
        with:
          name: release-${{ matrix.architecture }}
          path: target/release/portolan-*
          if-no-files-found: error

  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          pattern: release-*
          merge-multiple: true
          path: dist
      - uses: azure/setup-helm@v4
      - name: Log in to the registry
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          {
            echo "VERSION=${GITHUB_REF_NAME#v}"
            echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}"
          } >>"$GITHUB_ENV"
      - name: Push the image
        run: |
          for architecture in amd64 arm64; do
            docker load --input "dist/portolan-$VERSION-image-$architecture.tar.gz"
            docker tag "localhost/portolan:$VERSION" "$REGISTRY/portolan:$VERSION-$architecture"
            docker push "$REGISTRY/portolan:$VERSION-$architecture"
          done
          docker buildx imagetools create --tag "$REGISTRY/portolan:$VERSION" "$REGISTRY/portolan:$VERSION"-{amd64,arm64}
      - name: Push the Helm charts, with that image as their default
        run: |
          for chart in portolan portolan-agent; do
            sed -i "s|localhost/portolan|$REGISTRY/portolan|" "deploy/helm/$chart/values.yaml"
            helm package "deploy/helm/$chart" --destination dist
            helm push "dist/$chart-$VERSION.tgz" "oci://$REGISTRY/charts"
          done
      - name: Draft the release
        run: |
          (cd dist && sha256sum portolan-* >SHA256SUMS)
          awk -v version="$VERSION" '/^## / {wanted = $2 == version; next} wanted' CHANGELOG.md >notes.md
          gh release create "$GITHUB_REF_NAME" dist/* --draft --verify-tag --title "Portolan $VERSION" --notes-file notes.md
