<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gq</groupId>
    <artifactId>gq-parent</artifactId>
    <version>${revision}${changelist}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>gq-dist</artifactId>
  <packaging>pom</packaging>
  <name>gq-dist</name>
  <description>Packages: one tree of files, which the archives, the Debian package and the container image are made of</description>
  <properties>
    <!-- The time of the files in the archives. The launchers tell builds apart by it, so it cannot be constant as in the jars. -->
    <gq.timestamp>${maven.build.timestamp}</gq.timestamp>
  </properties>
  <dependencies>
    <dependency><groupId>io.gq</groupId><artifactId>gq-broker</artifactId></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-cli</artifactId></dependency>
    <dependency><groupId>io.gq</groupId><artifactId>gq-bench-load</artifactId></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- scripts/package.sh selects this, after it has built the Python and Node.js libraries. -->
      <id>packages</id>
      <dependencies>
        <!-- These only make Maven build the files of the folder "libraries" first. -->
        <dependency><groupId>io.gq</groupId><artifactId>gq-bom</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
        <dependency><groupId>io.gq</groupId><artifactId>gq-opentelemetry</artifactId><version>${project.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>io.gq</groupId><artifactId>gq-spring-boot-starter</artifactId><version>${project.version}</version><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>files</id>
                <phase>prepare-package</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <!-- scripts/package.sh and docker/Dockerfile expect exactly one package here, without jars of older builds. -->
                    <delete includeemptydirs="true" quiet="true"><fileset dir="${project.build.directory}" includes="gq-*/** gq_*.deb"/></delete>
                    <exec executable="git" dir="${project.basedir}" outputproperty="commit" errorproperty="trouble" failifexecutionfails="false">
                      <arg line="describe --always --exclude=* --dirty=-changed"/>
                    </exec>
                    <condition property="known" value="${commit}" else="unknown"><matches string="${commit}" pattern="^[0-9a-f]+(-changed)?$"/></condition>
                    <echo file="${project.build.directory}/version" message="${revision} (commit ${known})${line.separator}"/>
                    <!-- Its links work from dist/src, and have to work from the top of a package. -->
                    <copy file="${project.basedir}/src/README.md" todir="${project.build.directory}" overwrite="true"/>
                    <replace file="${project.build.directory}/README.md" token="](../../" value="]("/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>packages</id>
                <phase>package</phase>
                <goals><goal>single</goal></goals>
                <configuration>
                  <finalName>gq-${project.version}</finalName>
                  <descriptors><descriptor>src/packages.xml</descriptor></descriptors>
                  <attach>false</attach>
                  <outputTimestamp>${gq.timestamp}</outputTimestamp>
                  <tarLongFileMode>posix</tarLongFileMode>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The bill of materials of the archives, for scripts/release.sh. -->
      <id>sbom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <id>sbom</id>
                <phase>package</phase>
                <goals><goal>makeBom</goal></goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <outputName>sbom</outputName>
                  <skipNotDeployed>false</skipNotDeployed>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
