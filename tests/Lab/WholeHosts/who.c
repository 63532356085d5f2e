// The server and the client of the generated hosts. It is in C because a seed starts it some hundred times.
//
//   who serve NAME PORT[,PEER,PEER_PORT]...
//     Answers TCP and UDP with "NAME CLIENT_ADDRESS". Registers with the IPv4 peer from that port, as SIP servers do.
//   who ask tcp|udp,HOST,PORT[,SOURCE_PORT]...
//     Asks all at once, and prints a line for each: the answer, or "- REASON".
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { TEXT_MAX = 128, REGISTER_SECONDS = 2 };

static const int on = 1;
static const char registration[] = "register";
static const char *name;

static pthread_t spawn(void *(*work)(void *), void *argument) {
  pthread_t thread;
  errno = pthread_create(&thread, NULL, work, argument);
  if (errno) err(1, "pthread_create");
  return thread;
}

static int bound_socket(int type, int port) {
  struct sockaddr_in6 any = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
  int fd = socket(AF_INET6, type, 0);
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (port && bind(fd, &any, sizeof any)) err(1, "port %d", port);
  return fd;
}

// IPv4 addresses are mapped, so that all sockets can be IPv6 sockets.
static int resolve(const char *host, const char *port, struct sockaddr_in6 *address) {
  struct addrinfo hints = {.ai_family = strchr(host, ':') ? AF_INET6 : AF_INET}, *found;
  int error = getaddrinfo(host, NULL, &hints, &found);
  if (error) return error;
  *address = (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_port = htons(atoi(port))};
  if (found->ai_family == AF_INET6) {
    address->sin6_addr = ((struct sockaddr_in6 *)found->ai_addr)->sin6_addr;
  } else {
    address->sin6_addr.s6_addr16[5] = 0xffff;
    address->sin6_addr.s6_addr32[3] = ((struct sockaddr_in *)found->ai_addr)->sin_addr.s_addr;
  }
  freeaddrinfo(found);
  return 0;
}

static int write_answer(char *text, const struct sockaddr_in6 *client) {
  char address[INET6_ADDRSTRLEN];
  inet_ntop(AF_INET6, &client->sin6_addr, address, sizeof address);
  int skipped = IN6_IS_ADDR_V4MAPPED(&client->sin6_addr) ? strlen("::ffff:") : 0;
  return sprintf(text, "%.64s %s", name, address + skipped);
}

static void *serve_tcp(void *port) {
  int listener = bound_socket(SOCK_STREAM, atoi(port));
  if (listen(listener, SOMAXCONN)) err(1, "listen");
  for (;;) {
    char text[TEXT_MAX];
    struct sockaddr_in6 client;
    int fd = accept(listener, &client, &(socklen_t){sizeof client});
    if (fd < 0) err(1, "accept");
    send(fd, text, write_answer(text, &client), MSG_NOSIGNAL);
    close(fd);
  }
}

static void *serve_udp(void *argument) {
  char *rest = strdup(argument);
  int fd = bound_socket(SOCK_DGRAM, atoi(strsep(&rest, ",")));
  char *host = strsep(&rest, ",");
  struct sockaddr_in6 peer;
  if (host && (!rest || resolve(host, rest, &peer))) errx(2, "'%s' is not PORT,PEER,PEER_PORT", (char *)argument);
  if (host) setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){REGISTER_SECONDS, 0}, sizeof(struct timeval));
  // With the request's packet info, an answer comes from the address that was asked.
  setsockopt(fd, IPPROTO_IPV6, IPV6_RECVPKTINFO, &on, sizeof on);
  for (int is_idle = 1;;) {
    if (host && is_idle) sendto(fd, registration, sizeof registration, 0, &peer, sizeof peer);
    char text[TEXT_MAX];
    _Alignas(struct cmsghdr) char info[CMSG_SPACE(sizeof(struct in6_pktinfo))];
    struct sockaddr_in6 client;
    struct iovec data = {text, sizeof text};
    struct msghdr message = {&client, sizeof client, &data, 1, info, sizeof info, 0};
    is_idle = recvmsg(fd, &message, 0) < 0;
    if (is_idle) continue;
    ((struct in6_pktinfo *)CMSG_DATA((struct cmsghdr *)info))->ipi6_ifindex = 0;
    data.iov_len = write_answer(text, &client);
    sendmsg(fd, &message, 0);
  }
}

static char *failure(char *text, const char *reason) {
  snprintf(text, TEXT_MAX, "- %s", reason);
  return text;
}

static void *ask(void *argument) {
  char *rest = argument, *text = malloc(TEXT_MAX);
  int is_udp = !strcmp(strsep(&rest, ","), "udp");
  char *host = strsep(&rest, ","), *port = strsep(&rest, ",");
  if (!port) errx(2, "a question is tcp|udp,HOST,PORT[,SOURCE_PORT]");
  struct sockaddr_in6 server;
  int error = resolve(host, port, &server);
  if (error) return failure(text, gai_strerror(error));
  int fd = bound_socket(is_udp ? SOCK_DGRAM : SOCK_STREAM, rest ? atoi(rest) : 0);
  struct timeval timeout = {1, 0};
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  if (connect(fd, &server, sizeof server)) return failure(text, errno == EINPROGRESS ? "timeout" : strerror(errno));
  if (is_udp && send(fd, "?", 1, 0) < 0) return failure(text, strerror(errno));
  do {
    ssize_t length = recv(fd, text, TEXT_MAX - 1, 0);
    if (length < 0) return failure(text, errno == EAGAIN ? "timeout" : strerror(errno));
    if (length == 0) return failure(text, "closed without an answer");
    text[length] = 0;
  } while (!strcmp(text, registration));
  return text;
}

int main(int count, char **words) {
  if (count > 3 && !strcmp(words[1], "serve")) {
    name = words[2];
    for (int i = 3; i < count; i++) {
      spawn(serve_tcp, words[i]);
      spawn(serve_udp, words[i]);
    }
    for (;;) pause();
  }
  if (count < 3 || strcmp(words[1], "ask")) errx(2, "usage: who serve NAME PORT... | who ask tcp|udp,HOST,PORT...");
  pthread_t threads[count];
  for (int i = 2; i < count; i++) threads[i] = spawn(ask, words[i]);
  for (int i = 2; i < count; i++) {
    void *answer;
    pthread_join(threads[i], &answer);
    puts(answer);
  }
}
