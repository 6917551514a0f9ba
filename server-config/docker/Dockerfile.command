# The nova-kms command, for scheduled jobs such as kubernetes/components/backup.
#
#   docker build -f server-config/docker/Dockerfile.command -t nova-kms-command .
#
# In a clone, run mvn package -DskipTests first, and add --build-arg FILES=target.
ARG JAVA_IMAGE=eclipse-temurin:25

FROM ${JAVA_IMAGE}-jre
ARG FILES=.
COPY ${FILES}/bin /opt/nova-kms/bin
COPY ${FILES}/lib /opt/nova-kms/lib
ENV PATH=/opt/nova-kms/bin:$PATH
RUN ["nova-kms", "--prepare"]

USER 10001:10001
ENTRYPOINT ["nova-kms"]
