package org.consulkv.state.codec;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.testkit.seed.Gen;

/// Commands of access control, valid or not, on few ids and names.
final class AclGen {
  private AclGen() {}

  static AclCommand command(Gen gen) {
    return gen.any(
        () -> new AclCommand.Bootstrap(token(gen), gen.below(9)),
        () -> new AclCommand.Create(entry(gen)),
        () -> new AclCommand.Create(entry(gen)),
        () -> new AclCommand.Update(entry(gen)),
        () ->
            new AclCommand.Replicate(
                gen.list(3, () -> entry(gen)),
                gen.list(2, () -> id(gen)),
                gen.list(2, () -> id(gen)),
                gen.list(2, () -> id(gen))),
        () -> new AclCommand.DeleteLocalAuthMethod(text(gen)),
        () -> new AclCommand.DeleteToken(id(gen)),
        () -> new AclCommand.DeletePolicy(id(gen)),
        () -> new AclCommand.DeleteRole(id(gen)),
        () -> new AclCommand.DeleteAuthMethod(text(gen)),
        () -> new AclCommand.DeleteBindingRule(id(gen)),
        () -> new AclCommand.RemoveExpired(time(gen)));
  }

  private static AclEntry entry(Gen gen) {
    return gen.any(
        () -> token(gen),
        () ->
            new Policy(
                id(gen),
                text(gen),
                text(gen),
                text(gen),
                gen.list(2, () -> text(gen)),
                gen.below(9),
                gen.below(9)),
        () -> new Role(id(gen), text(gen), text(gen), grants(gen), gen.below(9), gen.below(9)),
        () ->
            new AuthMethod(
                text(gen),
                text(gen),
                text(gen),
                text(gen),
                Duration.ofNanos(gen.below(9)),
                text(gen),
                new ConfigValue.Fields(Map.of("a", new ConfigValue.Text(text(gen)))),
                gen.below(9),
                gen.below(9)),
        () ->
            new BindingRule(
                id(gen),
                text(gen),
                text(gen),
                text(gen),
                text(gen),
                text(gen),
                text(gen),
                gen.below(9),
                gen.below(9)));
  }

  private static Token token(Gen gen) {
    return new Token(
        id(gen),
        text(gen),
        text(gen),
        gen.list(2, () -> id(gen)),
        grants(gen),
        gen.onceIn(2),
        text(gen),
        text(gen),
        time(gen),
        gen.onceIn(2) ? null : time(gen),
        gen.below(9),
        gen.below(9));
  }

  private static Grants grants(Gen gen) {
    return new Grants(
        gen.list(2, () -> id(gen)),
        gen.list(2, () -> new Grants.ServiceIdentity(text(gen), datacenters(gen))),
        gen.list(2, () -> new Grants.NodeIdentity(text(gen), text(gen))),
        gen.list(2, () -> new Grants.TemplatedPolicy(text(gen), text(gen), datacenters(gen))));
  }

  private static List<String> datacenters(Gen gen) {
    return gen.list(2, () -> text(gen));
  }

  private static AclId id(Gen gen) {
    return new AclId(new UUID(0, gen.below(5)));
  }

  private static Instant time(Gen gen) {
    return Instant.ofEpochSecond(gen.below(9), gen.below(1_000_000_000));
  }

  private static String text(Gen gen) {
    return gen.text("ab/é€", 4);
  }
}
