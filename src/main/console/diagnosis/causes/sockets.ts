/**
 * Asks a host's kernel which peers acknowledge nothing. It sends no packet, and needs no privilege. The kernel of a
 * frozen or dead member still replies, and engines take up to a minute to log a partition.
 */
import type { Sockets } from './capture'

/** Four retransmissions take 3 s. An attempt to connect (state 02) counts only if it is to one of `ports`. */
export const socketsScript = (ports: readonly number[]): string => `cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '
  function say(what, address) { sub(/^0+FFFF0000/, "", address); if (!said[what address]++) print what, address }
  $2 ~ /:/ {
    split($2, own, ":"); split($3, peer, ":"); say("own", own[1])
    isMember = index("${ports.map((port) => port.toString(16).toUpperCase().padStart(4, '0')).join(' ')}", peer[2])
    if ($7 !~ /^0000000[0-3]$/ && ($4 !~ /^0[23]$/ || isMember)) say("silent", peer[1])
  }' | sort | head -n 200`

export function parseSockets(output: string, atMs: number): Sockets {
  const addresses = (what: string): string[] => output.match(new RegExp(`(?<=^${what} )[\\dA-F]{8,32}$`, 'gm')) ?? []
  return { atMs, own: addresses('own'), silent: addresses('silent') }
}
