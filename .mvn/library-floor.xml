<?xml version="1.0" encoding="UTF-8"?>
<!--
  Minimum versions of the libraries that use the network or parse untrusted input. If the build resolves
  a lower version, directly or transitively, `scripts/lint` fails with the reason given here. Scan the
  security advisories for each release. Raise the version in pom.xml first, then the floor. Never lower one.

  Open advisories that do not affect Portolan:
  - Guava below 33.7.2, CVE-2026-102554: memory exhaustion in Java deserialization of collections, which
    Portolan does not use. Newer versions need another add-opens flag for Kryo (see pom.xml).
  - logback-classic below 1.6.5, CVE-2026-19880 and CVE-2026-104721: log file names derived from request
    data. Portolan takes the name from a setting.
  - Jackson 3 below 3.2.4, CVE-2026-110879: class names in JSON. Portolan deserializes none.
-->
<floor>
  <!-- Servers and clients -->
  <library name="io.netty:*" but="io.netty:netty-tcnative*" lowest="4.2.20.Final"
    why="CVE-2026-89044 (smuggled HTTP requests) is fixed in 4.2.18, further advisories in 4.2.19 and 4.2.20"/>
  <library name="io.vertx:vertx-core" lowest="5.0.12"
    why="CVE-2026-6860: a client fills the memory with TLS server names"/>
  <library name="io.grpc:*" lowest="1.75.0"
    why="CVE-2025-55163: denial of service through HTTP/2 stream resets"/>
  <library name="dnsjava:dnsjava" lowest="3.6.0"
    why="CVE-2024-25638: irrelevant records in a response are accepted"/>
  <library name="io.fabric8:kubernetes-client*" lowest="5.11.2"
    why="CVE-2021-4178: YAML can instantiate arbitrary classes"/>
  <library name="io.micrometer:*" lowest="1.17.1"
    why="CVE-2026-59296: line injection through metric names"/>

  <!-- Parsers and cryptography -->
  <library name="com.fasterxml.jackson.core:*" but="com.fasterxml.jackson.core:jackson-annotations" lowest="2.22.3"
    why="CVE-2026-91776, CVE-2026-91777 and CVE-2026-89407: small JSON inputs exhaust CPU or memory"/>
  <library name="tools.jackson.core:*" lowest="3.2.3"
    why="CVE-2026-91776, CVE-2026-91777 and CVE-2026-89407: small JSON inputs exhaust CPU or memory"/>
  <library name="com.google.code.gson:gson" lowest="2.8.9"
    why="CVE-2022-25647: Java-serialized objects exhaust the process"/>
  <library name="com.google.protobuf:*" lowest="4.28.2"
    why="CVE-2024-7254: nested groups end in a stack overflow"/>
  <library name="org.yaml:snakeyaml" lowest="2.0"
    why="CVE-2022-1471: YAML can instantiate arbitrary classes"/>
  <library name="org.snakeyaml:snakeyaml-engine" lowest="2.5"
    why="the first version that bounds the size of a document"/>
  <library name="org.bouncycastle:*" lowest="1.85"
    why="CVE-2026-8763 (names outside a certificate's constraints pass) and CVE-2026-13506 (small ASN.1 inputs exhaust resources)"/>
  <library name="com.nimbusds:nimbus-jose-jwt" lowest="10.0.2"
    why="CVE-2025-53864: nested JSON in a token ends in a stack overflow"/>
  <library name="com.google.crypto.tink:tink" lowest="1.5.0"
    why="CVE-2020-8929: a ciphertext with a changed key ID still decrypts"/>
  <library name="dev.cel:*" lowest="0.15.0"
    why="the only version that our cost estimate for tenants' expressions was tested with"/>
  <library name="com.github.luben:zstd-jni" lowest="1.5.7-14"
    why="CVE-2026-90560 and CVE-2026-87823: out-of-bounds reads crash the process"/>
  <library name="com.esotericsoftware:kryo" lowest="4.0.3"
    why="the only version that the Raft library's journal was tested with on this JDK; it reads only local files"/>

  <!-- Transitive dependencies -->
  <library name="com.google.guava:guava" lowest="32.0.0-jre"
    why="CVE-2023-2976: temporary files that others can read"/>
  <library name="org.apache.commons:commons-lang3" lowest="3.18.0"
    why="CVE-2025-48924: a long class name ends in a stack overflow"/>
  <library name="ch.qos.logback:*" lowest="1.5.37"
    why="CVE-2026-13006: a condition in its configuration runs code"/>
</floor>
