package dev.portolan.control.engines.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftMessage;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

class RaftEventQueueTest {
    @Test
    void largePayloadsFillTheQueueButLeaveRoomForOtherEvents() throws InterruptedException {
        var queue = new RaftEventQueue();
        byte[] megabyte = new byte[1 << 20];
        var proposal = new RaftLoopEvent.Propose(megabyte, new CompletableFuture<>());
        var entry = new LogEntry(new LogPosition(1, 1), LogEntry.Kind.COMMAND, megabyte);
        var append =
                new RaftLoopEvent.MessageReceived(
                        new NodeName("a"),
                        new RaftMessage.AppendEntries(1, 1, LogPosition.START, List.of(entry), 0));

        assertThat(IntStream.range(0, 1000).filter(_ -> queue.offer(proposal)).count())
                .isEqualTo(64);
        assertThat(queue.offer(append)).isFalse();
        assertThat(queue.offer(new RaftLoopEvent.WakeUp())).isTrue();

        queue.drainTo(new ArrayList<>(), 2, 0);
        assertThat(queue.offer(append)).isTrue();
    }
}
