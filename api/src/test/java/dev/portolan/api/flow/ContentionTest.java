package dev.portolan.api.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ContentionTest {
    private long nowNanos;
    private final Contention contention = new Contention(2, () -> nowNanos);

    @Test
    void aUserCompetesForTenSecondsAfterAnotherUsersRequest() {
        contention.recordRequest("argo");
        assertThat(contention.affects("argo")).isFalse();

        contention.recordRequest("alice");
        nowNanos += Contention.MEMORY.toNanos() - 1;
        contention.recordRequest("argo");
        assertThat(contention.affects("argo")).isTrue();

        nowNanos++;
        assertThat(contention.affects("argo")).isFalse();
        assertThat(contention.affects("alice")).isTrue();
    }

    @Test
    void aUserWhoIsAloneGetsAllSeatsAndANewcomerStillGetsOne() throws InterruptedException {
        assertThat(takeFreeSeats("argo")).isEqualTo(8);
        assertThat(takeFreeSeats("alice")).isEqualTo(1);
    }

    @Test
    void competingUsersBorrowLess() throws InterruptedException {
        contention.recordRequest("alice");
        assertThat(takeFreeSeats("argo")).isEqualTo(2);
        assertThat(takeFreeSeats("alice")).isEqualTo(1);

        contention.releaseSeat("argo");
        assertThat(takeFreeSeats("alice")).isEqualTo(1);
        assertThat(takeFreeSeats("argo")).isZero();
    }

    private int takeFreeSeats(String user) throws InterruptedException {
        contention.recordRequest(user);
        int seats = 0;
        while (contention.takeSeat(user, System.nanoTime())) {
            seats++;
        }
        return seats;
    }
}
