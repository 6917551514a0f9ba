package io.novakms.deploy;

import static io.novakms.deploy.GuideCommands.block;
import static io.novakms.deploy.GuideCommands.following;
import static io.novakms.deploy.GuideCommands.replaced;
import static io.novakms.deploy.GuideCommands.section;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.diagnostics.BuildVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.web3j.crypto.ECKeyPair;
import org.web3j.crypto.Keys;
import org.web3j.crypto.WalletUtils;

/** Runs the guide's Kubernetes page on the cluster of {@code src/test/kubernetes}. */
@Tag("long")
class KubernetesDocIT {
  private static final List<String> TOOLS = List.of("nft", "micromamba");
  private static final List<String> TOOLS_FOR_PODS =
      List.of("podman", "buildah", "runc", "debootstrap");
  private static final Path CLUSTER = Path.of("src/test/kubernetes").toAbsolutePath();
  private static final String PREVIOUS = "f2d71c08";
  private static final String REMOVE = "nova-kms registry remove WALLET --yes\n";
  private static final String DERIVE = "nova-kms derive database --app-keys shop";

  @BeforeAll
  static void requireTools() {
    assumeTrue(
        System.getProperty("user.name").equals("root") && TOOLS.stream().allMatch(Tool::isThere),
        "the cluster needs root, and " + TOOLS);
  }

  @Test
  void formerOverlaysKeepTheirDataUntilTheyAreUninstalled() throws Exception {
    assumeTrue(Tool.run("git", "cat-file", "-e", PREVIOUS).status() == 0, "needs the git history");

    String printed =
        onCluster(
            "kubernetes-upgrade",
            GuideCommands.script("guide/kubernetes-upgrade.sh")
                + section("../reference/kubernetes", "## Uninstall")
                + block("has_no_policy"),
            "CLUSTER_MACHINES=",
            "PREVIOUS=" + PREVIOUS);

    assertThat(printed)
        .containsSubsequence("nova-kms keeps its data", "namespace \"nova-kms\" deleted");
  }

  @Test
  void gitopsKeepsTheClassAndSizeThatTheOperatorChoseForTheBackups() throws Exception {
    String script = GuideCommands.script("guide/kubernetes-gitops.sh");

    assertThat(onCluster("kubernetes-gitops", script, "CLUSTER_MACHINES="))
        .containsSubsequence(
            "without gitops, 0 claims",
            "with gitops, 1 claim",
            "the claim is unchanged: offsite 50Gi");
  }

  @Test
  void pageLeadsToABackupAndRecoversFromItAfterTheLossOfAllVolumes(@TempDir Path directory)
      throws Exception {
    assumeTrue(TOOLS_FOR_PODS.stream().allMatch(Tool::isThere), "pods need " + TOOLS_FOR_PODS);
    Tool.output(CLUSTER.resolve("images.sh").toString(), BuildVersion.VERSION);
    ECKeyPair geth = Keys.createEcKeyPair();
    String wallet =
        WalletUtils.generateWalletFile("only for this trial", geth, directory.toFile(), true);

    String printed =
        onCluster(
            "kubernetes",
            GuideCommands.script("guide/kubernetes.sh") + contracts() + page(),
            "CLUSTER_MACHINES=amd64 amd64 amd64 arm64",
            "GETH_WALLET=" + directory.resolve(wallet),
            "GETH_ADDRESS=0x" + Keys.getAddress(geth));

    assertThat(printed)
        .containsSubsequence(
            "3 of 3 members serve",
            "it is unknown whether they serve",
            "Copied backups/custody.json",
            "Checked 3 of 3 members",
            "The check passed",
            "opens completely",
            "DATABASE_URL has 26 characters",
            "leaked token: 200 200 200",
            "leaked token: 403 403 403",
            "new token: 200 200 200",
            "payara-micro lists 2",
            "payara-server lists 2",
            "wildfly lists 2",
            "3 of 3 members serve",
            "postgres://db.example/shop",
            "the node has the master secret again",
            "3 of 3 members serve",
            "has every backup",
            "2 of 2 members serve",
            "postgres://db.example/shop");
  }

  @AfterAll
  static void removeImages() throws Exception {
    if (Tool.isThere("podman")) {
      Tool.run(
          "podman",
          "rmi",
          "registry.example.com/shop",
          "registry.example.com/kms/nova-kms-command:" + BuildVersion.VERSION,
          "registry.example.com/kms/nova-kms:" + BuildVersion.VERSION + "-payara-micro");
    }
  }

  /** Returns the first page's contracts, on a chain that pods can reach. */
  private static String contracts() throws IOException {
    String text =
        replaced(
            section("start", "## The contracts"), "anvil --block", "anvil --host $GATEWAY --block");
    return replaced(text, "http://127.0.0.1:8545", "$RPC_URL");
  }

  private static String page() throws IOException {
    String page = GuideCommands.pages("kubernetes");
    page = replaced(page, "   " + REMOVE, "wallets | xargs -n 1 nova-kms registry remove --yes\n");
    page = replaced(page, REMOVE, REMOVE.replace("WALLET", "$(wallets nova-kms-2)"));
    page =
        page.replaceAll(
                "nova-kms custodian new-key .*", "for name in ben carla dora emil fay; do $0; done")
            .replaceAll("nova-kms custodian give .*", "for name in ben fay; do $0; done")
            .replace(" anna", " $name");
    page =
        replaced(
            page,
            "--threshold 2",
            "--threshold 2 --set KMS_BACKUP_OPERATORS=$GETH_ADDRESS --set KMS_WARM_UP_SECONDS=0"
                + " --set KMS_ALLOW_TMPFS=true"
                + " --set JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1"
                + " --set NODE_URL=http://chain.example:8545 --set KMS_BACKUP_MAX_AGE_DAYS=30"
                + " --set HTTP_PROXY=http://$GATEWAY:3128 --set HTTPS_PROXY=http://$GATEWAY:3128");
    page = replaced(page, "--waive private_peers", "--waive private_peers,$FINDINGS_OF_ANVIL");
    String read = "nova-kms run --app-keys shop --secret DATABASE_URL -- printenv DATABASE_URL\n";
    return following(
            page,
            Map.of(
                "The nodes' names resolve",
                "set_token leaked",
                "Create an app, which",
                "kms/manifests/register.sh 0.01 --yes; NOVA_KMS_KUBECTL= nova-kms cluster status || :",
                "## Change a setting",
                DERIVE + " > ../key; try_token leaked; set_token new; remove_proxy",
                "Pods keep their former settings",
                """
            try_token leaked; try_token new; template_follows_the_secret
            pods=$(ids pods) claims=$(ids pvc,secrets)
            kubectl apply -k kms; kms/manifests/update.sh; test "$pods" = "$(ids pods)"
            # The next step deletes the Services, and a name that no longer exists does go upstream.
            no_lookup_of_a_member_went_upstream
            """,
                "The nodes return with",
                "test \"$claims\" = \"$(ids pvc,secrets)\"; check_earlier_overlays",
                "## Recover after",
                read + "kubectl delete namespace nova-kms",
                "shows `secret_lost`",
                "eventually all_show secret_lost",
                "shows `journal_lost`",
                "eventually all_show journal_lost; use_geth_wallet"))
        + block(read + DERIVE + " | cmp - ../key");
  }

  private static String onCluster(String name, String text, String... variables) throws Exception {
    String path =
        String.join(
            ":",
            conda("etcd", "3"),
            conda("kubernetes-server", "1.34"),
            conda("kubernetes-client", "1.34"));
    List<String> wrapper = new ArrayList<>(List.of(variables));
    wrapper.addAll(List.of("CLUSTER_PATH=" + path, "unshare", "--net", "python3", "-B"));
    wrapper.addAll(List.of(CLUSTER.resolve("cluster.py").toString(), "../cluster"));
    return GuideCommands.run(name, text, wrapper.toArray(String[]::new));
  }

  private static String conda(String name, String version) throws Exception {
    return Tool.output(".ci/conda", name, version)
        .lines()
        .reduce((first, last) -> last)
        .orElseThrow();
  }
}
