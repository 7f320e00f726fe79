package org.consulkv.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class VersionNamesTest {
  private static final String DIGEST = "3fa2c07be1d4";

  private final VersionNames names = new VersionNames("one");

  @Test
  void onlyTheSameSecretTurnsANameIntoItsDigest() {
    var other = new VersionNames("two");
    String name = names.name(DIGEST);

    assertThat(name).isNotEqualTo(other.name(DIGEST));
    assertThat(names.digest(name)).isEqualTo(DIGEST);
    assertThat(other.digest(name)).isEqualTo(name);
  }

  @Test
  void understandsAnInstanceThatPublishesDigests() {
    assertThat(names.digest(DIGEST)).isEqualTo(DIGEST);
  }

  @Test
  void noFieldOfTheNotesHasTheDigest() {
    var revision = new Revision(DIGEST, 1);
    Publication own =
        Publication.of("web/", "process", true, revision, Waves.NONE)
            .proving(revision)
            .refusing(new Publication.Refusal(revision, Waves.CANARY, "bad"))
            .stopping(new Publication.Stop(DIGEST, 1, "bad", true))
            .faulting("cannot write /files/.." + DIGEST + "-17/app.conf");

    assertThat(names.notes(own)).contains(names.name(DIGEST)).doesNotContain(DIGEST);
  }
}
