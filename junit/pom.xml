<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>gq-junit</artifactId>
  <name>gq-junit</name>
  <description>An embedded broker for JUnit tests. Its libraries are bundled and isolated from the test's class path</description>
  <properties>
    <gq.internal>false</gq.internal>
    <flatten.mode>oss</flatten.mode>
    <flatten.phase>package</flatten.phase>
    <jacoco.skip>true</jacoco.skip> <!-- it would count the broker's libraries inside -->
    <rocksdb.jar>${project.build.outputDirectory}/META-INF/gq-junit/rocksdbjni-${rocksdb.version}.jar</rocksdb.jar>
    <!-- This artifact has no classifier, so it must run on every supported platform. -->
    <rocksdb.library>librocksdbjni-linux64.so librocksdbjni-linux-aarch64.so librocksdbjni-osx-*</rocksdb.library>
  </properties>
  <dependencies>
    <!-- provided: the test's project has a JUnit of its own, and the broker is inside -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><version>${junit.version}</version><scope>provided</scope></dependency>
    <dependency>
      <groupId>io.gq</groupId>
      <artifactId>gq-broker</artifactId>
      <scope>provided</scope>
      <exclusions>
        <!-- An embedded broker can tier to a directory only. -->
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-client-unshaded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources>
      <resource>
        <directory>..</directory>
        <includes><include>LICENSE</include></includes>
        <targetPath>META-INF</targetPath>
      </resource>
      <resource>
        <directory>../dist/src</directory>
        <includes><include>NOTICE</include><include>licenses/*</include></includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>broker</id>
            <phase>process-test-classes</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>provided</includeScope>
              <excludeGroupIds>org.junit.jupiter,org.junit.platform,org.opentest4j,org.apiguardian,org.rocksdb</excludeGroupIds>
              <outputDirectory>${project.build.outputDirectory}/META-INF/gq-junit</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>delete-older-jars</id>
            <phase>process-classes</phase>
            <goals><goal>run</goal></goals>
            <configuration><target><delete dir="${project.build.outputDirectory}/META-INF/gq-junit"/></target></configuration>
          </execution>
          <execution>
            <id>rocksdb</id>
            <phase>process-test-classes</phase>
          </execution>
          <execution>
            <id>index</id>
            <phase>process-test-classes</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <pathconvert property="libraries" pathsep="${line.separator}">
                  <sort><fileset dir="${project.build.outputDirectory}/META-INF/gq-junit" includes="*.jar"/></sort>
                  <flattenmapper/>
                </pathconvert>
                <echo file="${project.build.outputDirectory}/META-INF/gq-junit/index" message="${libraries}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
