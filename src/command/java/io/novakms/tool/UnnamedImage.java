package io.novakms.tool;

/** What a user risks by running a command without {@code --measurement}. */
public enum UnnamedImage {
  /** {@code custodian give}. */
  SHARE("your share goes to any program that the registry's owner lists as a node"),
  /** {@code secret set} and {@code secret import}. */
  SECRET("the secret goes to a node without proof of which program it runs"),
  /** {@code key verify}. */
  PROOF("nothing shows which program holds the cluster key that signed the proof");

  private final String risk;

  UnnamedImage(String risk) {
    this.risk = risk;
  }

  /**
   * Returns the warning for a command that names no image.
   *
   * @throws ToolException if {@code settings} forbid such a command
   */
  public String warningUnder(ClusterSettings settings) {
    if (settings.safeguards().isStrict()) {
      throw new ToolException(
          "KMS_TRUST=strict requires --measurement with the cluster's enclave image. Without it, "
              + risk
              + ". See docs/guide/verify.md");
    }
    return "without --measurement, " + risk;
  }
}
