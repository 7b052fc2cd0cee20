# Builds Portolan and runs its tests. It leaves out the end-to-end tests, because the lab has not been tried on GitHub's runners.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # The tests expect Debian 12's programs. Some mount file systems and create network namespaces.
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install the build tools
        run: apt-get -qq update && apt-get -qq -y --no-install-recommends install bzip2 ca-certificates curl git
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Test
        # Another user owns the workspace, which git would refuse to clone.
        run: git config --global --add safe.directory '*' && .ci/run
        env:
          EXCLUDE: long,lab
      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: /tmp/portolan-ci.*/portolan/**/target/*-reports
