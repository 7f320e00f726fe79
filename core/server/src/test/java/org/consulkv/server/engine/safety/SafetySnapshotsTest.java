package org.consulkv.server.engine.safety;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.server.engine.safety.SafetySnapshots.Cause.DELETE;
import static org.consulkv.server.engine.safety.SafetySnapshots.Cause.RESTORE;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests which callers get a file once half of the budget is used.
class SafetySnapshotsTest {
  private final TestServer node = new TestServer();
  private final SafetySnapshots snapshots =
      new SafetySnapshots("node1", node.store::snapshot, Runnable::run);

  private static final class HalfFullStorage implements SafetySnapshots.Storage {
    @Override
    public Path save(SafetySnapshots.Cause cause, boolean usesReserve) throws IOException {
      if (!usesReserve) {
        throw new IOException("the rest is reserved");
      }
      return Path.of("saved.snap");
    }

    @Override
    public boolean renew(Path file) {
      return true;
    }

    @Override
    public int count() {
      return 1;
    }
  }

  @BeforeEach
  void fill() {
    node.put("team/a", "1");
    snapshots.keepIn(new HalfFullStorage());
  }

  private static Rule keys(String prefix, Access access) {
    return new Rule(Resource.KEY, prefix, true, access);
  }

  private static Caller token(Rule... rules) {
    var resolved = ResolvedToken.of(Authorizer.of(List.of(rules), false));
    return Caller.of(() -> resolved, AuditTrail.NONE, CallerId.SYSTEM);
  }

  @Test
  void aTokenForOneFolderGetsNoFile() {
    Caller team = token(keys("team/", Access.WRITE), keys("", Access.READ));

    assertThat(snapshots.before(DELETE, team, false).join())
        .isEqualTo(new SafetySnapshot.Failed("node1", "the rest is reserved"));
    assertThatThrownBy(snapshots.before(DELETE, team, true)::join)
        .hasMessageContaining("nothing was changed");
  }

  @Test
  void aTokenForAllButOneFolderGetsNoFile() {
    Caller most = token(keys("", Access.WRITE), keys("vault/", Access.READ));

    assertThat(snapshots.before(DELETE, most, false).join())
        .isInstanceOf(SafetySnapshot.Failed.class);
  }

  @Test
  void aTokenThatMayWriteAllKeysGetsAFile() {
    assertThat(snapshots.before(DELETE, token(keys("", Access.WRITE)), true).join())
        .isEqualTo(new SafetySnapshot.Saved("node1", "saved.snap", 0));
  }

  @Test
  void aRestoreGetsAFileWithoutAPermissionForKeys() {
    assertThat(snapshots.before(RESTORE, token(), true).join())
        .isInstanceOf(SafetySnapshot.Saved.class);
  }
}
