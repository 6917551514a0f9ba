package io.novakms.cli.setup;

import io.novakms.config.TypedText;
import io.novakms.crypto.CryptoProviders;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.tool.OwnerKeyFile;
import io.novakms.tool.SettingsFile;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory that {@code init-kubernetes} writes: a kustomization, and what outlives it.
 *
 * @param manifests a release's {@code server-config/kubernetes}
 * @param images the common prefix of the images' names
 */
record KubernetesDirectory(Path path, Path manifests, String images) {
  private static final String DEFAULTS = "overlays/production/settings.env";
  private static final String KUSTOMIZATION =
      """
      # See docs/guide/kubernetes.md. After a change, run kubectl apply -k and manifests/update.sh.
      apiVersion: kustomize.config.k8s.io/v1beta1
      kind: Kustomization
      namespace: nova-kms
      resources:
        - manifests/overlays/production
      configMapGenerator:
        - name: nova-kms-settings
          behavior: merge
          envs:
            - settings.env
      images:
        - name: nova-kms
          newName: %1$s/nova-kms
          newTag: %2$s-payara-micro
        - name: nova-kms-command
          newName: %1$s/nova-kms-command
          newTag: "%2$s"
      patches:
        # If components/gitops lists the backups' claim, it has the class and size that you chose.
        - target:
            kind: PersistentVolumeClaim
            name: nova-kms-backups
          path: permanent/volume-claim.yaml
        # The ports of the chain's providers and of the proxies.
        - target:
            kind: NetworkPolicy
            name: nova-kms
          patch: |
            - op: add
              path: /spec/egress/-
              value:
                ports: [%3$s]
      """;

  /**
   * Plans a directory. Nothing is written yet.
   *
   * @throws ToolException if the directory is in use, or another argument is invalid
   */
  KubernetesDirectory {
    NewDirectory.requireUnused(path);
    images = TypedText.unquoted(images).replaceFirst("/+$", "");
    if (!images.matches("[A-Za-z0-9][\\w.-]*(:[0-9]+)?(/[a-z0-9][a-z0-9._-]*)*+")) {
      throw new ToolException(
          "--images must look like registry.example.com/kms, without https:// or a tag");
    }
    if (!Files.isRegularFile(manifests.resolve(DEFAULTS))) {
      throw new ToolException(
          manifests.resolve(DEFAULTS)
              + " is missing. Name this release's server-config/kubernetes with --manifests DIR");
    }
  }

  /** Returns the settings that the shipped overlay has. */
  Map<String, String> defaults() {
    return SettingsFile.read(manifests.resolve(DEFAULTS));
  }

  /**
   * Writes the directory, and returns the settings with the new wallets.
   *
   * @param operatorPassword the password of a new wallet for the operator, if one is needed
   * @param trusted further authorities in PEM
   */
  PodSettings write(PodSettings chosen, Optional<char[]> operatorPassword, String trusted) {
    try (Stream<Path> walk = Files.walk(manifests.toRealPath())) {
      // The new directory may be inside the manifests, so they are listed first.
      List<Path> shipped = walk.toList();
      NewDirectory.create(path);
      Optional<String> operator = operatorPassword.map(known -> newWallet("operator.json", known));
      PodSettings settings =
          operator.map(wallet -> chosen.adding(PodSettings.OPERATORS, wallet)).orElse(chosen);
      String password = NodeDirectory.newPassword();
      settings =
          settings.adding(
              PodSettings.BACKUP_OPERATORS, newWallet("backup.json", password.toCharArray()));
      String backupJob =
          KubernetesSecrets.ofBackupJob(Files.readString(path.resolve("backup.json")), password);
      Files.delete(path.resolve("backup.json"));
      for (Path file : shipped) {
        Files.copy(file, path.resolve("manifests").resolve(shipped.get(0).relativize(file)));
      }
      writePermanent(
          KubernetesSecrets.ofSettings(settings) + backupJob + newTlsSecret(settings, trusted));
      writeKustomization(settings);
      return settings;
    } catch (IOException e) {
      throw new ToolException(
          manifests + " can't be copied to " + path + ". Check the permissions and the free space");
    }
  }

  private String newWallet(String file, char[] password) {
    return new OwnerKeyFile(path.resolve(file), CryptoProviders.available())
        .create(password)
        .wallet()
        .address();
  }

  /** The authority's key is not saved, so it can never sign a second certificate. */
  private String newTlsSecret(PodSettings settings, String trusted) {
    DevelopmentCa authority = DevelopmentCa.inMemory("CN=Nova KMS cluster CA");
    String authorities = authority.certificatePem() + trusted;
    create(DevelopmentCa.CERTIFICATE, authorities);
    TlsIdentity tls = authority.issueForLifetime("*." + settings.get(PodSettings.DOMAIN));
    return KubernetesSecrets.ofTls(tls, authorities);
  }

  /** kubectl reads a directory in alphabetical order, and the namespace must come first. */
  private void writePermanent(String secrets) throws IOException {
    Path permanent = Files.createDirectory(path.resolve("permanent"));
    Files.copy(manifests.resolve("base/namespace.yaml"), permanent.resolve("namespace.yaml"));
    Files.copy(
        manifests.resolve("components/backup/volume-claim.yaml"),
        permanent.resolve("volume-claim.yaml"));
    create(
        "permanent/secrets.yaml",
        "# Never change KMS_KEYSTORE_PASSWORD: it opens the nodes' keys.\n" + secrets);
    create(".gitignore", "/operator.json\n/permanent/secrets.yaml\n");
  }

  private void writeKustomization(PodSettings settings) {
    String ports =
        settings.outboundPorts().stream()
            .map(port -> "{port: " + port + ", protocol: TCP}")
            .collect(Collectors.joining(", "));
    create("kustomization.yaml", KUSTOMIZATION.formatted(images, BuildVersion.VERSION, ports));
    create(
        "settings.env",
        "# The nodes' settings, without quotes: see docs/reference/settings.md.\n"
            + settings.publicLines());
  }

  private void create(String file, String text) {
    ToolFiles.createForOwner(path.resolve(file), text);
  }
}
