package io.novakms.deploy;

import static io.novakms.deploy.GuideCommands.block;
import static io.novakms.deploy.GuideCommands.replaced;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cluster.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The commands of the previous release's guide. Each line that this release breaks must first fail
 * with a message that names its step, and the changelog must have that step.
 */
final class ReleasedGuide {
  private static final String REFUSED =
      """
      refused() {
        local step=$1 printed
        shift
        if printed=$("$@" 2>&1); then echo "not refused: $*"; exit 1; fi
        grep -F -- "$step" <<< "$printed" || { echo "$printed"; exit 1; }
      }""";

  private ReleasedGuide() {}

  /** Returns the pages that work on the first cluster, for {@link GuideCommands#run}. */
  static String pages() throws IOException {
    return block(REFUSED)
        + firstCluster()
        + page("backups").split("## A dead disk")[0]
        + page("operate")
        + block("export NOVA_KMS_APP_KEYS=shop")
        + page("develop")
        + page("secrets")
        + page("run")
        + page("signing")
        + scripts()
        + locks()
        + policies()
        + page("app-in-production")
        + page("rotate");
  }

  private static String firstCluster() throws IOException {
    String put = "printf 'hello, cluster' | ";
    String pin =
        refused("nova-kms kv get greeting --app-keys shop", "nova-kms app-env")
            + "export \"$(nova-kms app-env --node https://localhost:9441 | grep -o 'NOVA_KMS_CLIENT_CLUSTER_KEY=0x[0-9a-fA-F]*')\"\n";
    return replaced(page("start").split("## Optional")[0], put, pin + put);
  }

  /** These need nothing but Bash, and set options and traps of their own. */
  private static String scripts() throws IOException {
    String run = "nova-kms run --app-keys staging-keys";
    return replaced(
            page("scripts"), run, "printf x | nova-kms secret set licence.key --app 3\n" + run)
        .replaceAll("(?s)```bash\n(.*?)```", "```sh\n(\n$1)\n```");
  }

  private static String locks() throws IOException {
    String disable = "nova-kms key disable agent-7 --app 2";
    return replaced(
        page("manage-keys"), disable, refused(disable, "--unused") + disable + " --unused");
  }

  /** The guide tells its reader to replace the two placeholders. */
  private static String policies() throws IOException {
    String payer =
        "nova-kms policy new payer --chain 8453 --token $USDC --decimals 6"
            + " --per-payment 1 --per-day 20 --recovery $MULTISIG";
    return page("policies")
        .replace(
            "# replace it with an address of yours",
            "\n" + refused(payer, "--accept-warnings") + "MULTISIG=$operator")
        .replace("# replace it with your Safe", "\nSAFE=$backup");
  }

  private static String refused(String line, String step) {
    assertThat(Path.of("CHANGELOG.md")).content().contains(step);
    return "refused '%s' %s\n".formatted(step, line);
  }

  private static String page(String name) throws IOException {
    return Files.readString(Release.previous().files().resolve("docs/guide/" + name + ".md"));
  }
}
