package io.novakms.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.RpcFault;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AbiReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.Utf8String;
import org.web3j.abi.datatypes.generated.Uint256;
import org.web3j.crypto.Hash;

/** Who owns an app after handovers of the registry and moves of single apps. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class AppOwnershipTest {
  @Test
  void ownersAreThoseOfAModelThatRewritesEveryAppAtEachHandover(Anvil anvil) {
    Contract registry = DevChain.deploy(anvil.url()).appRegistry();
    Wallet owner = DevChain.OWNER;
    List<Wallet> model = new ArrayList<>(List.of(owner));
    Random random = new Random(1);
    for (int step = 0; step < 60; step++) {
      Wallet former = owner;
      Wallet next = account(registry, random.nextInt(4));
      Address named = new Address(next.address());
      switch (random.nextInt(5)) {
        case 0 -> {
          registry.send(
              owner, "registerApp", named, Address.DEFAULT, new Utf8String(""), Address.DEFAULT);
          model.add(next);
        }
        case 1, 2 -> {
          int index = random.nextInt(model.size());
          registry.send(owner, "transferApp", new Uint256(index + 1), named);
          model.set(index, next);
        }
        default -> {
          registry.send(owner, "transferOwnership", named);
          registry.send(next, "acceptOwnership");
          model.replaceAll(wallet -> wallet.equals(former) ? next : wallet);
          owner = next;
        }
      }
      assertThat(IntStream.rangeClosed(1, model.size()).mapToObj(id -> ownerOf(registry, id)))
          .as("after step %d", step)
          .containsExactlyElementsOf(model);
    }
  }

  @Test
  void onlyTheRegistrysOwnerMovesAnAppThatExistsToARealAddress(Anvil anvil) {
    Contract registry = DevChain.deploy(anvil.url()).appRegistry();
    Wallet owner = DevChain.OWNER;
    Wallet other = account(registry, 1);
    Address named = new Address(other.address());
    registry.send(owner, "transferApp", new Uint256(1), named);

    assertReverts("NotOwner()", () -> registry.send(other, "transferApp", new Uint256(1), named));
    assertReverts("NotPendingOwner()", () -> registry.send(other, "acceptOwnership"));
    assertReverts(
        "AppNotFound()", () -> registry.send(owner, "transferApp", new Uint256(2), named));
    assertReverts(
        "ZeroAddress()",
        () -> registry.send(owner, "transferApp", new Uint256(1), Address.DEFAULT));
  }

  private static void assertReverts(String error, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            RpcFault.class,
            fault -> assertThat(fault.data()).contains(Hash.sha3String(error).substring(0, 10)));
  }

  private static Wallet account(Contract registry, int index) {
    return Wallet.parse(registry.rpc().call("eth_accounts").get(index).asString());
  }

  private static Wallet ownerOf(Contract registry, int id) {
    return AbiReader.of(registry.callRaw("getApp", new Uint256(id))).at(0).wallet(1);
  }
}
