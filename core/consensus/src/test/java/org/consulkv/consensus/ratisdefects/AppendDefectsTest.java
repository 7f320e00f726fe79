package org.consulkv.consensus.ratisdefects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.consensus.ratisdefects.Messages.command;
import static org.consulkv.consensus.ratisdefects.Messages.commands;
import static org.consulkv.consensus.ratisdefects.Messages.configuration;
import static org.consulkv.consensus.ratisdefects.Messages.entries;
import static org.consulkv.consensus.ratisdefects.Messages.voteRequest;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.assertThatResult;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.await;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.fixed;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.inBackground;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Defects of a follower that receives entries.
class AppendDefectsTest {
  @TempDir Path directory;
  private UnmodifiedRatis ratis;

  @BeforeEach
  void create() {
    ratis = new UnmodifiedRatis(directory);
  }

  @AfterEach
  void close() throws IOException {
    ratis.close();
  }

  @Test
  void acknowledgesEntriesThatItDoesNotStore() throws IOException {
    ratis.start();
    ratis.appendSlowly(commands(0, 0));

    CompletableFuture<AppendEntriesReplyProto> longer = ratis.send(commands(0, 1));
    ratis.finishSync();

    assertThat(await(longer))
        .as(fixed("RaftReceiver.isWriting"))
        .returns(AppendResult.SUCCESS, AppendEntriesReplyProto::getResult)
        .returns(1L, AppendEntriesReplyProto::getMatchIndex);
    assertThat(ratis.log().getTermIndex(1)).as(fixed("RaftReceiver.isWriting")).isNull();
  }

  @Test
  void votesForACandidateThatLacksAnEntryWhichItThenAcknowledges() throws IOException {
    ratis.start();
    ratis.appendSlowly(commands(0, 0));
    CompletableFuture<AppendEntriesReplyProto> accepted = ratis.send(commands(1, 1));

    CompletableFuture<RequestVoteReplyProto> vote =
        inBackground(() -> ratis.server().requestVote(voteRequest(2, TermIndex.valueOf(1, 0))));

    String fixed = fixed("the calls of awaitWrites in RaftReceiver.vote and startElection");
    assertThatResult(vote, fixed).matches(reply -> reply.getServerReply().getSuccess());
    ratis.finishSync();
    assertThat(await(accepted))
        .as(fixed)
        .returns(AppendResult.SUCCESS, AppendEntriesReplyProto::getResult)
        .returns(1L, AppendEntriesReplyProto::getTerm)
        .returns(1L, AppendEntriesReplyProto::getMatchIndex);
  }

  @Test
  void forgetsAConfigurationWhenAnEarlierEntryIsRepeated() throws IOException {
    ratis.start();
    LogEntryProto first = command(1, 0);
    ratis.append(entries(1, first, configuration(1, 1, "n0", "n1", "n2", "n3")));
    assertThat(ratis.voters()).contains("n3");

    ratis.append(entries(1, first));

    assertThat(ratis.log().get(1).hasConfigurationEntry()).isTrue();
    assertThat(ratis.voters()).as(fixed("RaftReceiver.skip")).doesNotContain("n3");
  }

  @Test
  void forgetsTheConfigurationOfARequestThatTruncatesTheLog() throws IOException {
    ratis.start();
    ratis.append(commands(0, 1));

    ratis.append(entries(2, configuration(2, 1, "n0", "n1", "n2", "n3")));

    assertThat(ratis.log().get(1).hasConfigurationEntry()).isTrue();
    assertThat(ratis.voters()).as(fixed("RaftReceiver.conflicts")).doesNotContain("n3");
  }

  @Test
  void commitsAnEntryThatTheLeaderHasNotConfirmed() throws IOException {
    ratis.start();
    ratis.append(commands(0, 0));

    ratis.append(entries(2).setLeaderCommit(5));

    assertThat(ratis.log().getLastCommittedIndex())
        .as(fixed("the limit in RaftReceiver.pass"))
        .isZero();
  }
}
