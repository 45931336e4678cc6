/**
 * The way of `mariadb-backup`'s stream from the leader's host to the member's. It is TLS to the member's own port,
 * which is free while the member is stopped, and which the leader must reach after a switchover anyway. Both sides
 * accept only a certificate that was made for this one stream. Neither side needs the console, and each ends when the
 * other does.
 */
import { isIP } from 'node:net'
import { issueCertificate, newKeyPair } from '#trust/certificate'
import { shellQuote } from '#main/ssh/shell'
import type { Address } from '#console/engines/drivers/mysql-family/operations/dialect'
import { throttle } from '#console/engines/drivers/mysql-family/operations/copier/shell'

const CONNECT_SECONDS = 60
/** A backup is silent while it lists the tablespaces, and while it waits for a schema change. */
const SILENCE_SECONDS = 1_800
const NAME = 'quorate-copy'
const TLS = 'cert=pem,cafile=pem,verify=1,keepalive'
/** The last file of a backup that has succeeded. */
export const WHOLE = 'quorate-whole'
/** Precedes the reason at the end of a stream that has failed. */
const FAILED = 'quorate-failed:'

export const socatAddress = ({ host, port }: Address): string => `${isIP(host) === 6 ? `[${host}]` : host}:${port}`

/** Returns the secret line that both sides need. */
export function newCredentials(): string {
  const { publicKey, privateKey } = newKeyPair()
  const certificate = issueCertificate({
    subject: NAME,
    issuer: NAME,
    publicKey,
    issuerKey: privateKey,
    isAuthority: true,
  })
  return `pem=${shellQuote(`${certificate}${privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()}`)}`
}

/**
 * For a session of its own on the leader's host. The backup begins once the member's host has answered. As soon as it
 * takes locks that stop writes, the rate is lifted, and it gives way to clients that queue. Releases without all backup
 * stages take every lock at once. `mariadb-backup` blocks SIGTERM.
 */
export const send = (to: Address, rate: number | null): string => String.raw`run=$(mktemp -d) && cd "$run" || exit
trap 'rm -rf "$run"; kill -s KILL 0' EXIT; trap 'exit 1' TERM
printf %s "$pem" >pem; mkfifo stream progress; ulimit -n "$(ulimit -Hn)"
back_up() {
  become "$backup" --backup --stream=xbstream --target-dir="$run" --databases-exclude=lost+found 2>progress &
  source=$!; locks='Acquiring BACKUP LOCKS'
  while read -r line; do case $line in
    *'Starting BACKUP STAGE START') locks='BACKUP STAGE FLUSH' ;;
    *"$locks"*) [ -e locked ] || { : >locked; give_way KILL $source 2>gave-way & watcher=$!; } ;;
    *Streaming* | *[Cc]opied* | *'DDL tracking'*) ;;
    *[Ee]rror* | *ERROR* | *[Ff]ailed* | *[Cc]annot*) printf '%s\n' "$line" >>errors ;;
  esac; done <progress >/dev/null
  if wait $source; then : >${WHOLE}; mbstream -c ${WHOLE}; return; fi
  wait $watcher
  printf '\n${FAILED} %s\n' "$({ sed 's/^quorate: //' gave-way; sed 's/^/mariadb-backup failed on the host of the leader: /' errors
    echo 'mariadb-backup was ended on the host of the leader.'; } | head -n 1 | cut -c 1-500)"
}
{ printf .; back_up | ${throttle(rate)}; } >stream &
socat -t ${SILENCE_SECONDS} -T ${SILENCE_SECONDS} ${shellQuote(`OPENSSL:${socatAddress(to)},${TLS},commonname=${NAME},connect-timeout=5,retry=${CONNECT_SECONDS * 4},interval=0.25`)} \
  'OPEN:stream,rdonly!!OPEN:/dev/null,wronly'`

/**
 * Defines `receive PROGRAM…`, which gives the stream to a program, and `broken`, which fails with the reason why it was
 * not whole. The port is open only until the leader's host has connected; the member's clients that came meanwhile are
 * let go.
 */
export function receive({ host, port }: Address): string {
  const bind = { 4: `,bind=${host}`, 6: `,pf=ip6,bind=[${host}]` }[isIP(host)] ?? ''
  return String.raw`receive() {
  printf %s "$pem" >"$run/pem"; mkfifo "$run/stream"; exec 5<>"$run/stream"
  (cd "$run" && exec socat -u -T ${SILENCE_SECONDS} ${shellQuote(`OPENSSL-LISTEN:${port},${TLS},reuseaddr,fork${bind}`)} OPEN:stream) 5<&- >/dev/null 2>"$run/listener" &
  pid=$!
  greeting=$(timeout --foreground ${CONNECT_SECONDS} head -c 1 <&5) || :
  kill -s STOP $pid 2>/dev/null || fail "Nothing can listen on port ${port}: $(tail -n 1 "$run/listener")"
  for child in $(grep -lsx "PPid:.$pid" /proc/[0-9]*/status | cut -d/ -f3); do
    ls -l /proc/$child/fd 2>/dev/null | grep -q '/stream$' || kill -s KILL $child 2>/dev/null || :
  done
  kill -s KILL $pid; wait $pid 2>/dev/null || :; pid=
  [ -n "$greeting" ] || fail 'The host of the leader has not connected to' ${shellQuote(`${socatAddress({ host, port })}.`)} 'Let it through the firewall.'
  exec 6<"$run/stream" 5<&-
  { tee /dev/fd/7 <&6 | { "$@" >&2 || head -c 1M >/dev/null; }; } 7>&1 | tail -c 2K >"$run/end"
  exec 6<&-
}
broken() {
  reason=$(tail -n 1 "$run/end" | sed -n 's/^${FAILED} //p')
  [ -z "$reason" ] || fail "$reason"
  echo 'The backup did not arrive whole.'; exit 1
}`
}
