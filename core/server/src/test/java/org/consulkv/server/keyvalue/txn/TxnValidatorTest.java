package org.consulkv.server.keyvalue.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Key;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnOp;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TxnValidatorTest {
  private static final Set<KvVerb> OF_TREES =
      Set.of(KvVerb.GET_TREE, KvVerb.DELETE_TREE, KvVerb.CHECK_UNLOCKED);

  @ParameterizedTest
  @EnumSource
  void requiresAKeyOfEveryVerbButThoseOfTrees(KvVerb verb) {
    TxnOp rootless = new TxnOp.KvOp(verb, Key.of(""), Bytes.EMPTY, 0, 0, "");
    if (OF_TREES.contains(verb)) {
      assertThat(TxnValidator.fault(rootless)).isEmpty();
    } else {
      assertThat(TxnValidator.fault(rootless)).contains("Must provide key");
    }
    assertThat(TxnValidator.fault(new TxnOp.KvOp(verb, Key.of("a"), Bytes.EMPTY, 0, 0, "")))
        .isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void requiresANameAndAProperIdOfNodesThatAreWritten(CatalogVerb verb) {
    TxnOp nameless = new TxnOp.NodeOp(verb, node("", ""));
    TxnOp misnamed = new TxnOp.NodeOp(verb, node("x", "a"));
    if (verb.writes()) {
      assertThat(TxnValidator.fault(nameless)).contains("Must provide node");
      assertThat(TxnValidator.fault(misnamed)).contains("Bad node ID: uuid string is wrong length");
    } else {
      assertThat(TxnValidator.fault(nameless)).isEmpty();
      assertThat(TxnValidator.fault(misnamed)).isEmpty();
    }
    assertThat(TxnValidator.fault(new TxnOp.NodeOp(verb, node("", "a")))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void requiresANameOfServicesThatAreWritten(CatalogVerb verb) {
    TxnOp nameless = new TxnOp.ServiceOp(verb, Service.of("n", "id", "", 0));
    if (verb.writes()) {
      assertThat(TxnValidator.fault(nameless)).contains("Must provide service name with ID");
    } else {
      assertThat(TxnValidator.fault(nameless)).isEmpty();
    }
    assertThat(TxnValidator.fault(new TxnOp.ServiceOp(verb, Service.of("n", "id", "s", 0))))
        .isEmpty();
  }

  private static Node node(String id, String name) {
    return new Node(id, name, "", "dc1", null, Map.of(), Locality.NONE, 0, 0);
  }
}
