package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.blocking.BlockingQuery;
import org.consulkv.server.engine.blocking.Waiter;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.Token;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

/// How a blocking read uses access control: its query has the authorizer as a component.
class SharedQueriesTest {
  private final AclServer server = new AclServer();
  private final List<String> answers = new ArrayList<>();

  /// The keys that the caller may read.
  private record Keys(Authorizer authorizer) implements BlockingQuery<List<String>> {
    @Override
    public Indexed<List<String>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<KvEntry>> all = KvQueries.list(snapshot, watches, Key.of(""));
      return new Indexed<>(
          all.index(),
          all.value().stream()
              .map(KvEntry::key)
              .filter(key -> authorizer.allows(Resource.KEY, Access.READ, key.encoded()))
              .map(Key::text)
              .toList());
    }
  }

  @Test
  void evaluatesOnceForAllTokensWithEqualRights() {
    server.node.put("app/a", "1");
    server.node.put("secret", "1");
    BlockingQueries blocking =
        new BlockingQueries(
            server::state,
            new VirtualTime(),
            new VirtualTime(),
            Runnable::run,
            100,
            new Account(64 << 20));
    for (int i = 0; i < 10; i++) {
      Token token = server.token("p" + i, "key_prefix \"app/\" { policy = \"read\" }");
      Authorizer authorizer = server.resolver.resolve(server.state(), token.secret()).authorizer();
      blocking.ask(new Keys(authorizer), 0, server.state().index(), waiter());
    }
    assertThat(blocking.parked()).isEqualTo(10);
    assertThat(blocking.groups()).isEqualTo(1);
    server.node.put("app/b", "1");
    assertThat(answers).hasSize(10).containsOnly("[app/a, app/b]");
  }

  private Waiter<List<String>> waiter() {
    return new Waiter<>() {
      @Override
      public Executor executor() {
        return Runnable::run;
      }

      @Override
      public void answer(Indexed<List<String>> result) {
        answers.add(result.value().toString());
      }

      @Override
      public void fail(RuntimeException failure) {
        throw failure;
      }
    };
  }
}
