name: tools
description: Installs what .ci/install does not, which is Java, Maven, Node.js and micromamba.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v4
      with:
        distribution: temurin
        java-version: 25
        cache: maven
    - name: Fetch Maven 3.10 with the runner's own Maven
      shell: bash
      working-directory: ${{ runner.temp }}
      run: |
        mvn --batch-mode --quiet dependency:unpack -DoutputDirectory=. -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin
        echo "$PWD/apache-maven-3.10.3/bin" >>"$GITHUB_PATH"
    - uses: actions/setup-node@v4
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v2
