#!/bin/sh
# Packages the three clients for the release archive. The same sources give the same bytes.
#
#   clients.sh BASEDIR TARGET MAVEN [MAVEN_OPTION...]
#
# The packages go into TARGET/clients. They are built from copies, so the clone stays unchanged.
set -eu

base=$1
out=$2/clients
work=$2/clients-build
shift 2
rm -rf "$out" "$work"
mkdir -p "$out/java" "$out/python" "$out/typescript" "$work/java" "$work/typescript"

for program in python3 npm; do
  command -v "$program" > /dev/null || {
    echo "clients.sh: a release needs $program on the PATH, to package the clients" >&2
    exit 1
  }
done

# The wheel names the version of its builder.
python3 -m venv "$work/python"
"$work/python/bin/pip" --quiet --disable-pip-version-check install hatchling==1.33.0
(cd "$base/clients/python" && "$work/python/bin/python" -m hatchling build --target wheel --directory "$out/python")

(
  cd "$base/clients/typescript"
  cp -R LICENSE README.md package.json package-lock.json tsconfig*.json src "$work/typescript"
  cd "$work/typescript"
  chmod -R u=rwX,go=rX .
  npm ci --silent --no-audit --no-fund
  npm pack --silent --pack-destination "$out/typescript"
)

cp -R "$base/clients/java/LICENSE" "$base/clients/java/pom.xml" "$base/clients/java/src" "$work/java"
"$@" --batch-mode --quiet --file "$work/java/pom.xml" -Prelease -Dmaven.test.skip=true package
cp "$work"/java/target/*.jar "$out/java"
for jar in "$out"/java/*-sources.jar; do
  cp "$work/java/pom.xml" "${jar%-sources.jar}.pom"
done
rm -rf "$work"
