<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Builds the WAR and, with -Pdevnet, runs it in a local network. What tests need is in the parent, and
       what measures, simulates, fuzzes and mutates in the parent's: src/build/pom.xml. -->
  <parent>
    <groupId>io.novakms</groupId>
    <artifactId>nova-kms-tests</artifactId>
    <version>1</version>
    <relativePath>src/test/pom.xml</relativePath>
  </parent>
  <artifactId>nova-kms</artifactId>
  <version>1.0.0</version>
  <packaging>war</packaging>

  <name>Nova KMS</name>
  <description>A distributed key management service for apps that run in TEEs.</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>

    <jakartaee.version>10.0.0</jakartaee.version>
    <microprofile.config.version>3.0.3</microprofile.config.version>
    <snakeyaml.version>2.5</snakeyaml.version>
    <microprofile.health.version>4.0.1</microprofile.health.version>
    <payara.version>6.2025.10</payara.version>
    <wildfly.version>39.0.1.Final</wildfly.version>

    <web3j.version>4.13.0</web3j.version>
    <bouncycastle.version>1.86</bouncycastle.version>
    <accp.version>2.5.0</accp.version>
    <secp256k1.version>0.23.0</secp256k1.version>
    <slf4j.version>2.0.13</slf4j.version>
    <jackson.version>2.22.4</jackson.version>
    <caffeine.version>3.3.1</caffeine.version>
    <bucket4j.version>8.19.0</bucket4j.version>
    <micrometer.version>1.17.2</micrometer.version>
    <prometheus.client.version>1.7.0</prometheus.client.version>

    <!-- Where npm's packages (anvil, solc) and the compiled contracts go. -->
    <npm.directory>${project.build.directory}/npm</npm.directory>
    <solidity.directory>${project.build.directory}/solidity</solidity.directory>
    <solidity.skip>false</solidity.skip>
    <!-- For programs of the build that run for a second or two. -->
    <short.jvm>-XX:TieredStopAtLevel=1</short.jvm>
    <library.marks>${project.build.directory}/library-marks</library.marks>
    <payara.micro.jar>${project.build.directory}/server/payara-micro.jar</payara.micro.jar>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Provided by the server. -->
    <dependency>
      <groupId>jakarta.platform</groupId>
      <artifactId>jakarta.jakartaee-api</artifactId>
      <version>${jakartaee.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.microprofile.config</groupId>
      <artifactId>microprofile-config-api</artifactId>
      <version>${microprofile.config.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.microprofile.health</groupId>
      <artifactId>microprofile-health-api</artifactId>
      <version>${microprofile.health.version}</version>
      <scope>provided</scope>
    </dependency>

    <dependency>
      <!-- For the build only, which writes /openapi.json. -->
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <version>${snakeyaml.version}</version>
      <scope>provided</scope>
    </dependency>

    <!-- Named in signatures of web3j that nothing here calls: javac wants to see it, nothing else
         does, and it would be a tenth of the WAR. The tests run without it, too. -->
    <dependency>
      <groupId>io.reactivex.rxjava2</groupId>
      <artifactId>rxjava</artifactId>
      <version>2.2.21</version>
      <scope>provided</scope>
    </dependency>

    <!-- In the WAR. -->
    <dependency>
      <groupId>org.web3j</groupId>
      <artifactId>core</artifactId>
      <version>${web3j.version}</version>
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.github.jnr</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.java-websocket</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.consensys.protocols</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <!-- Nothing uses it. -->
        <exclusion>
          <groupId>org.connid</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>fr.acinq.secp256k1</groupId>
      <artifactId>secp256k1-kmp-jvm</artifactId>
      <version>${secp256k1.version}</version>
    </dependency>
    <dependency>
      <groupId>fr.acinq.secp256k1</groupId>
      <artifactId>secp256k1-kmp-jni-jvm-linux</artifactId>
      <version>${secp256k1.version}</version>
    </dependency>
    <dependency>
      <groupId>software.amazon.cryptools</groupId>
      <artifactId>AmazonCorrettoCryptoProvider</artifactId>
      <version>${accp.version}</version>
      <classifier>linux-x86_64</classifier>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.ben-manes.caffeine</groupId>
      <artifactId>caffeine</artifactId>
      <version>${caffeine.version}</version>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.bucket4j</groupId>
      <artifactId>bucket4j_jdk17-core</artifactId>
      <version>${bucket4j.version}</version>
    </dependency>

    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <version>${micrometer.version}</version>
      <exclusions>
        <!-- Two of its three MB: a format in protobuf that is not served. -->
        <exclusion>
          <groupId>io.prometheus</groupId>
          <artifactId>prometheus-metrics-exposition-formats</artifactId>
        </exclusion>
        <!-- For percentiles, which histograms make better. -->
        <exclusion>
          <groupId>org.hdrhistogram</groupId>
          <artifactId>HdrHistogram</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
      <version>${prometheus.client.version}</version>
      <scope>runtime</scope>
    </dependency>

    <!-- web3j speaks SLF4J; this takes its words to the server's log. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <version>${slf4j.version}</version>
      <scope>runtime</scope>
    </dependency>

    <!-- The local network. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <version>${bouncycastle.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>nova-kms</finalName>
    <!-- The tests stand beside it: src/test/pom.xml. -->
    <testSourceDirectory>src/devnet/java</testSourceDirectory>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <filtering>true</filtering>
        <directory>src/main/filtered</directory>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <id>needed-tools</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                  <message>Nova KMS is built with JDK 17 or newer; set JAVA_HOME to one.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                  <message>Nova KMS is built with Maven 3.8 or newer.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.6.1</version>
        <executions>
          <execution>
            <!-- The devnet calls its nodes by the library that apps install. -->
            <id>client</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <phase>generate-test-sources</phase>
            <configuration>
              <sources>
                <source>clients/java/src/main/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <id>anvil-and-contracts</id>
            <goals>
              <goal>exec</goal>
            </goals>
            <phase>generate-test-resources</phase>
            <configuration>
              <!-- The WAR has nothing of it: an image is built by Maven alone. -->
              <skip>${solidity.skip}</skip>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>${short.jvm}</argument>
                <argument>src/build/java/SolidityBuild.java</argument>
                <argument>${project.basedir}</argument>
                <argument>${npm.directory}</argument>
                <argument>${solidity.directory}</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <!-- /openapi.json. -->
            <id>openapi-document</id>
            <goals>
              <goal>exec</goal>
            </goals>
            <phase>process-classes</phase>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <classpathScope>compile</classpathScope>
              <arguments>
                <argument>${short.jvm}</argument>
                <argument>-classpath</argument>
                <classpath />
                <argument>src/build/java/OpenApiJson.java</argument>
                <argument>src/main/openapi/openapi.yaml</argument>
                <argument>${project.version}</argument>
                <argument>${project.build.outputDirectory}/io/novakms/http/openapi.json</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <!-- The WAR's libraries, marked for servers as what they need not read. They are newer than
                 Maven's own, so these don't take their places. -->
            <id>library-marks</id>
            <goals>
              <goal>exec</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <classpathScope>runtime</classpathScope>
              <arguments>
                <argument>${short.jvm}</argument>
                <argument>src/build/java/LibraryMarks.java</argument>
                <argument>${library.marks}</argument>
                <argument>${project.build.outputTimestamp}</argument>
                <classpath />
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.1</version>
        <configuration>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <!-- processing: the annotation processors on the path claim nothing of ours;
                 classfile: annotations of optional libraries that are not on the path. -->
            <arg>-Xlint:all,-processing,-classfile</arg>
            <arg>-Werror</arg>
          </compilerArgs>
          <proc>none</proc>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>server-under-test</id>
            <goals>
              <goal>copy</goal>
            </goals>
            <phase>process-test-resources</phase>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>fish.payara.extras</groupId>
                  <artifactId>payara-micro</artifactId>
                  <version>${payara.version}</version>
                  <outputDirectory>${project.build.directory}/server</outputDirectory>
                  <destFileName>payara-micro.jar</destFileName>
                </artifactItem>
              </artifactItems>
              <overWriteIfNewer>true</overWriteIfNewer>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-war-plugin</artifactId>
        <version>3.4.0</version>
        <configuration>
          <failOnMissingWebXml>false</failOnMissingWebXml>
          <attachClasses>false</attachClasses>
          <webResources>
            <resource>
              <directory>${library.marks}</directory>
            </resource>
          </webResources>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <inceptionYear>2026</inceptionYear>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <profiles>
    <profile>
      <!-- What users get (docs/release.md): mvn -Prelease package. -->
      <id>release</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <solidity.skip>true</solidity.skip>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.1</version>
            <executions>
              <execution>
                <id>bill-of-materials</id>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <phase>package</phase>
                <configuration>
                  <outputName>nova-kms.cdx</outputName>
                  <outputFormat>json</outputFormat>
                  <includeBomSerialNumber>false</includeBomSerialNumber>
                  <includeProvidedScope>false</includeProvidedScope>
                  <includeTestScope>false</includeTestScope>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- After the WAR was made: exec-maven-plugin, which is named before that, would come too early. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>3.1.0</version>
            <executions>
              <execution>
                <id>release-files</id>
                <goals>
                  <goal>run</goal>
                </goals>
                <phase>package</phase>
                <configuration>
                  <target>
                    <exec executable="${java.home}/bin/java" failonerror="true">
                      <arg file="${project.basedir}/src/build/java/ReleaseFiles.java" />
                      <arg file="${project.basedir}" />
                      <arg file="${project.build.directory}" />
                      <arg value="${project.version}" />
                      <arg value="${project.build.outputTimestamp}" />
                      <arg file="${payara.micro.jar}" />
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The local network: mvn -Pdevnet. -->
      <id>devnet</id>
      <build>
        <defaultGoal>pre-integration-test</defaultGoal>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <version>3.5.4</version>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>devnet</id>
                <goals>
                  <goal>java</goal>
                </goals>
                <phase>pre-integration-test</phase>
                <configuration>
                  <mainClass>io.novakms.devnet.DevnetMain</mainClass>
                  <classpathScope>test</classpathScope>
                  <cleanupDaemonThreads>false</cleanupDaemonThreads>
                  <systemProperties>
                    <systemProperty>
                      <key>kms.npm</key>
                      <value>${npm.directory}</value>
                    </systemProperty>
                    <systemProperty>
                      <key>kms.solidity</key>
                      <value>${solidity.directory}</value>
                    </systemProperty>
                    <systemProperty>
                      <key>kms.war</key>
                      <value>${project.build.directory}/${project.build.finalName}.war</value>
                    </systemProperty>
                    <systemProperty>
                      <key>payara.micro.jar</key>
                      <value>${payara.micro.jar}</value>
                    </systemProperty>
                  </systemProperties>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
