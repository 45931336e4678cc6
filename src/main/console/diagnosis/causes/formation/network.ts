/** Asks a member's kernel for its addresses and sockets, and its resolver for names. It sends nothing to a peer. */
import { canonicalIp, isIp, type Address, type Network } from '#core/formation'
import { shellQuote } from '#main/ssh/shell'
import { factsOf } from '#console/hosts/detection/probe'

const LIMITS = { namesMax: 16, socketsMax: 200 } as const
/** The exit code of `getent` for a name that it has not found. */
const NOT_FOUND = 2

const hexOfPort = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0')

/**
 * It follows the `prelude`, and reads the network namespace of `$pid`. An attempt to connect (state 02) hangs once its
 * retransmission has gone unanswered too. Engines soon give up and try again, so there are two samples.
 */
export function networkScript(names: readonly string[], ports: readonly number[]): string {
  return String.raw`net=/proc/${'${pid:-self}'}/net; [ -r $net/tcp ] || exit 0
echo "boot $(cat /proc/sys/kernel/random/boot_id)"
addresses() { awk '/32 host LOCAL/ { print last } { last = $2 }' $1/fib_trie | sort -u; cut -c 1-32 $1/if_inet6; }
addresses $net | head -n 500 | sed 's/^/local /'
held=$([ -z "$pid" ] || as_owner ls -l /proc/$pid/fd | sed -n 's/.*socket:\[\([0-9]*\)\]$/\1/p' | head -n 5000 | tr '\n' ' ')
if [ "$(addresses $net)" = "$(addresses /proc/self/net)" ]; then
  for name in ${names.slice(0, LIMITS.namesMax).map(shellQuote).join(' ')}; do (
    found=$(timeout 3 getent ahosts "$name"); code=$?
    [ $code != 0 ] && [ $code != ${NOT_FOUND} ] || echo name "$name" $(echo "$found" | cut -d' ' -f1 | sort -u | head -n 16)
  ) & done
fi
{ cat $net/tcp $net/tcp6; sleep 1; cat $net/tcp $net/tcp6; } | awk -v held=" $held " '
  function say(line) { if (!said[line]++ && count[$4]++ < ${LIMITS.socketsMax}) print line }
  { split($3, peer, ":"); isWanted = index("${ports.map(hexOfPort).join(' ')}", peer[2]) }
  $4 == "0A" { say("listens " $2 " " (index(held, " " $10 " ") ? "own" : "other")) }
  $4 == "02" && isWanted && $7 != "00000000" { say("hangs " $3) }
  $4 == "01" && isWanted && $7 ~ /^0000000[0-3]$/ { say("connected " $3) }'
wait`
}

function ipOf(bytes: Buffer): string {
  return bytes.length === 4 ? bytes.join('.') : canonicalIp(bytes.toString('hex').replace(/.{4}(?=.)/g, '$&:'))
}

/** The kernel prints each 32-bit word of an address in the host's byte order, which is taken to be little-endian. */
function socketOf(line: string): Address[] {
  const [, hex, port = ''] = /^([\dA-F]{8}|[\dA-F]{32}):([\dA-F]{4})\b/.exec(line) ?? []
  return hex === undefined ? [] : [{ host: ipOf(Buffer.from(hex, 'hex').swap32()), port: Number.parseInt(port, 16) }]
}

const ipsIn = (words: readonly string[]): string[] =>
  words.flatMap((word) => {
    if (/^[\da-f]{32}$/.test(word)) return ipOf(Buffer.from(word, 'hex'))
    return /^[\da-f:.]{2,45}$/.test(word) && isIp(word) ? canonicalIp(word) : []
  })

/** Null if the host shows no addresses, so that their absence proves nothing. */
export function parseNetwork(output: string): Network | null {
  const facts = factsOf(output)
  const [[bootId], addresses] = [facts('boot'), ipsIn(facts('local'))]
  if (bootId === undefined || addresses.length === 0) return null
  return {
    bootId: bootId.slice(0, 36),
    addresses,
    listeners: facts('listens').flatMap((line) =>
      socketOf(line).map((each) => ({ ...each, ...(line.endsWith(' own') && { isOwn: true as const }) })),
    ),
    hanging: facts('hangs').flatMap(socketOf),
    connected: facts('connected').flatMap(socketOf),
    names: facts('name').map((line) => {
      const [name = '', ...found] = line.split(' ')
      return { name, addresses: ipsIn(found) }
    }),
  }
}
