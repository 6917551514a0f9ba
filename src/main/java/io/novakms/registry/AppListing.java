package io.novakms.registry;

import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AbiReader;

/**
 * The fields of the struct {@code App} by which a person recognizes an app.
 *
 * @param owner the app's owner
 * @param dappContract the contract that is told about the app's instances, or zero
 * @param metadata the app's name or metadata URI, as its owner wrote it
 */
public record AppListing(Wallet owner, Wallet dappContract, String metadata) {
  private static final int OWNER = 1;
  private static final int DAPP_CONTRACT = 3;
  private static final int METADATA_URI = 4;

  public static AppListing translate(String hex) {
    AbiReader struct = AbiReader.of(hex).at(0);
    return new AppListing(
        struct.wallet(OWNER), struct.wallet(DAPP_CONTRACT), struct.text(METADATA_URI));
  }
}
