package io.novakms.registry.tx;

import io.novakms.registry.rpc.AbiReader;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.rpc.UnreadableException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.web3j.crypto.Hash;

/** Why a contract refused, in words for the operator. */
public final class RevertReason {
  /** The error with which {@code KMSRegistry} refuses a second hash. */
  static final String ALREADY_SET = "MasterSecretHashAlreadySet";

  private static final int SELECTOR_CHARS = 10;
  private static final int MAX_TEXT_BYTES = 200;
  private static final Pattern HEX = Pattern.compile("0x[0-9a-fA-F]{8,}");
  private static final Pattern UNPRINTABLE = Pattern.compile("[^\\x20-\\x7e]");
  private static final String TEXT = selector("Error(string)");

  /** What the two contracts may say, with what it means here. */
  private static final Map<String, String> KNOWN =
      Stream.of(
              ALREADY_SET + "(): another node has set the hash already",
              "NotAuthorizedToSetHash(): this wallet has no ACTIVE instance of the KMS on an"
                  + " ENROLLED version, or KMSRegistry's kmsAppId or novaAppRegistry is not set",
              "ZeroMasterSecretHash(): the hash must not be zero",
              "NotOwner(): only the contract's owner may do this",
              "NotPendingOwner(): the contract is not offered to this account",
              "AppNotFound(): the registry has no app of this id",
              "VersionNotFound(): the app has no such version",
              "InstanceNotFound(): the registry has no such instance",
              "NotInstanceOperator(): only the instance's operator, the app's owner and the"
                  + " registry's owner may do this",
              "NotAppOwner(): only the app's owner may do this",
              "InvalidStatusTransition(): this account may not make this change of status",
              "WalletInUse(address): the wallet has an ACTIVE instance already",
              "KmsAppIdAlreadySet(): this KMSRegistry permanently belongs to another app",
              "NotAContract(address): there is no contract at the address of the registry")
          .collect(
              Collectors.toUnmodifiableMap(
                  error -> selector(error.substring(0, error.indexOf(':'))),
                  error -> error.replaceFirst("\\(.*?\\)", "")));

  private RevertReason() {}

  /** Whether {@code failure} is the word of one of the two contracts. */
  public static boolean isKnown(RpcResponse.Failure failure) {
    return KNOWN.containsValue(of(failure));
  }

  /** The reason that {@code failure} gives. */
  public static String of(RpcResponse.Failure failure) {
    Matcher found = HEX.matcher(failure.data());
    if (!found.matches()) {
      // Light clients have it in the middle of their message.
      found = HEX.matcher(failure.message());
      if (!found.find()) {
        return "the contract gave no reason";
      }
    }
    String data = found.group();
    String selector = data.substring(0, SELECTOR_CHARS);
    if (selector.equals(TEXT)) {
      return text(data);
    }
    return KNOWN.getOrDefault(selector, "an error that this node does not know: " + selector);
  }

  private static String text(String data) {
    try {
      byte[] text = AbiReader.of("0x" + data.substring(SELECTOR_CHARS)).bytes(0, MAX_TEXT_BYTES);
      return UNPRINTABLE.matcher(new String(text, StandardCharsets.US_ASCII)).replaceAll("?");
    } catch (UnreadableException e) {
      return "the contract gave a reason that can't be read";
    }
  }

  private static String selector(String signature) {
    return Hash.sha3String(signature).substring(0, SELECTOR_CHARS);
  }
}
