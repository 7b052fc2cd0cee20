/*
 * A UDP echo server that shows the cost of the kernel alone. It receives and sends in batches, and marks
 * each packet as a DNS response with one answer. Argument: a loopback port. It exits after an hour.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { BATCH = 64, SIZE = 4096, KERNEL_BUFFER = 4 << 20, SECONDS = 3600 };

static char data[BATCH][SIZE];
static struct sockaddr_in senders[BATCH];
static struct iovec pieces[BATCH];
static struct mmsghdr packets[BATCH];

int main(int count, char **arguments) {
    if (count != 2) {
        fprintf(stderr, "usage: echo PORT\n");
        return 2;
    }
    alarm(SECONDS);
    int size = KERNEL_BUFFER;
    struct sockaddr_in address = {
        .sin_family = AF_INET,
        .sin_port = htons((unsigned short) atoi(arguments[1])),
        .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
    };
    int descriptor = socket(AF_INET, SOCK_DGRAM, 0);
    setsockopt(descriptor, SOL_SOCKET, SO_RCVBUF, &size, sizeof size);
    if (bind(descriptor, (struct sockaddr *) &address, sizeof address) != 0) {
        perror("bind");
        return 1;
    }
    for (;;) {
        for (int i = 0; i < BATCH; i++) {
            pieces[i] = (struct iovec) {data[i], SIZE};
            packets[i].msg_hdr = (struct msghdr) {
                .msg_name = &senders[i],
                .msg_namelen = sizeof senders[i],
                .msg_iov = &pieces[i],
                .msg_iovlen = 1,
            };
        }
        int received = recvmmsg(descriptor, packets, BATCH, MSG_WAITFORONE, NULL);
        if (received < 0) {
            perror("recvmmsg");
            return 1;
        }
        for (int i = 0; i < received; i++) {
            data[i][2] |= (char) 0x80;
            data[i][7] = 1;
            pieces[i].iov_len = packets[i].msg_len;
        }
        for (int sent = 0; sent < received;) {
            int now = sendmmsg(descriptor, packets + sent, received - sent, 0);
            sent += now > 0 ? now : 1;
        }
    }
}
