<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.portolan</groupId>
    <artifactId>portolan</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>portolan-xds</artifactId>
  <name>Portolan :: xds</name>
  <description>Serves the exported services to gRPC clients by xDS.</description>

  <dependencies>
    <dependency>
      <groupId>dev.portolan</groupId>
      <artifactId>portolan-model</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.portolan</groupId>
      <artifactId>portolan-controller</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.portolan</groupId>
      <artifactId>portolan-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.portolan</groupId>
      <artifactId>portolan-propagation</artifactId>
    </dependency>
    <dependency>
      <groupId>io.envoyproxy.controlplane</groupId>
      <artifactId>api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>dev.portolan</groupId>
      <artifactId>portolan-model</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- Envoy's jar has 30 MB, with old copies of CEL's and Google's classes that would hide the real ones. -->
            <id>envoy-messages</id>
            <phase>process-classes</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeGroupIds>io.envoyproxy.controlplane</includeGroupIds>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
              <includes>
                com/github/xds/**,envoy/annotations/*,udpa/annotations/*,xds/annotations/**,io/envoyproxy/pgv/**,
                io/envoyproxy/envoy/config/accesslog/v3/*,io/envoyproxy/envoy/config/cluster/v3/*,io/envoyproxy/envoy/config/core/v3/*,
                io/envoyproxy/envoy/config/endpoint/v3/*,io/envoyproxy/envoy/config/listener/v3/*,io/envoyproxy/envoy/config/route/v3/*,
                io/envoyproxy/envoy/config/trace/v3/*,io/envoyproxy/envoy/data/accesslog/v3/*,io/envoyproxy/envoy/type/**/v3/*,
                io/envoyproxy/envoy/service/discovery/v3/*,io/envoyproxy/envoy/extensions/filters/http/router/v3/*,
                io/envoyproxy/envoy/extensions/filters/network/http_connection_manager/v3/*
              </includes>
              <excludes>**/*.proto</excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
