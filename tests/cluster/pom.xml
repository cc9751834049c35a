<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>gq-tests-cluster</artifactId>
  <name>gq-tests-cluster</name>
  <description>Clusters of brokers, and load on them whose history is recorded: what tests/it and tests/chaos share</description>
  <dependencies>
    <dependency><groupId>io.gq</groupId><artifactId>gq-broker</artifactId></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-client-unshaded</artifactId></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-cli</artifactId></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-testing</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>compile</scope></dependency>
  </dependencies>
</project>
