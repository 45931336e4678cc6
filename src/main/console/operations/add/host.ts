/** What `add` proves on the newcomer's host, whatever its engine. */
import { isLoopbackHost } from '#contract/loopback'
import { remedy, t, TextError } from '#core/base'
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { commandFailure } from '../command-failure'
import { factsOf } from '../member-facts'
import { addressOf } from '../repair/address'
import type { Repair } from '../repair/hook'
import { fieldsOf } from '../repair/host'
import { HAS_ADDRESS } from '../repair/shell'
import { OperationError, type Context } from '../verb'

/** `listens PORT` succeeds if a server on this host does. */
export const LISTENS = `listens() { cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | grep -qE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$1") [0-9A-F:]+ 0A "; }`

/** Whether any server listens on the newcomer's port. */
export async function isListening(context: Context<unknown>, { cluster, member }: Repair): Promise<boolean> {
  const script = `${LISTENS}\nlistens ${addressOf(cluster, member.id).port} || echo idle`
  return !/^idle$/m.test((await context.shell(member.id, script)).output)
}

/** Runs a script that only reads, on the host of the newcomer or a member. A failure's output may hold passwords. */
export async function outputOn(context: Context<unknown>, memberId: string, script: string): Promise<string> {
  const { exitCode, output } = await context.shell(memberId, `export LC_ALL=C; cd /\n${PRIVILEGES}\n${script}`)
  if (exitCode !== 0) throw new TextError(t`A file on the host cannot be read.`)
  return output
}

/** The members, each with a shell test that holds on its host. Every host has a loopback address. */
function neighboursOf({ cluster, member, service }: Repair) {
  return cluster.moment.expected.flatMap((other) => {
    const [{ host, port }, own] = [addressOf(cluster, other.id), cluster.services[other.id]]
    if (other.id === member.id || host === '') return []
    const isAlike = isLoopbackHost(host) && isLoopbackHost(addressOf(cluster, member.id).host)
    const isHere = isLoopbackHost(host) ? 'false' : `has_address ${shellQuote(host)}`
    const directory = own && factsOf({ cluster, member: other, service: own }).dataDir[0]?.value
    return { name: other.name, port, directory, isHere: own?.host === service.host || isAlike ? 'true' : isHere }
  })
}

/** Shell lines that fail if "$dir" is, holds or lies in the directory of a member, which may be stopped and emptied. */
export const notShared = (repair: Repair): string =>
  neighboursOf(repair)
    .flatMap(({ name, directory, isHere }) =>
      directory === undefined
        ? []
        : `other=$(readlink -m -- ${shellQuote(directory)})/
overlaps=; case $other in "$dir"/*) overlaps=yes ;; esac; case $dir/ in "$other"*) overlaps=yes ;; esac
[ -z "$overlaps" ] || ! ${isHere} || fail "$dir overlaps the data directory of" ${shellQuote(`${name}.`)}`,
    )
    .join('\n')

/**
 * Returns the host's IP addresses. Throws unless the newcomer's address is this host's, and no member's under another
 * name. It comes before any login is sent to either.
 */
export async function identifyHost(context: Context<unknown>, repair: Repair): Promise<string[]> {
  const [{ member, service }, { host, port }] = [repair, addressOf(repair.cluster, repair.member.id)]
  const rivals = neighboursOf(repair).filter((each) => each.port === port)
  const script = `exec 2>/dev/null; PATH=$PATH:/usr/sbin:/sbin
${HAS_ADDRESS}
! has_address ${shellQuote(host)} || echo isHere=yes
${rivals.map(({ isHere }, at) => `! ${isHere} || echo rival=${at}`).join('\n')}
echo addresses=$(hostname -I; ip -o addr show scope global | awk '{ sub("/.*", "", $4); print $4 }')`
  const result = await context.shell(member.id, script)
  if (result.exitCode !== 0) throw new OperationError(commandFailure({ ...member, service }, result))
  const { isHere, rival, addresses = '' } = fieldsOf(result.output)
  if (isHere === undefined)
    throw new OperationError({
      message: t`The SSH host ${service.host} does not have the address ${host}.`,
      advice: t`Specify the server’s own address, and its SSH host with ${remedy.flag('--host')}.`,
    })
  const known = rivals[Number(rival)]
  if (known !== undefined)
    throw new OperationError({
      message: t`${member.name} is already a member, as ${known.name}.`,
      advice: t`To give that member a new copy of the data, rejoin it with ${remedy.flag('--rebuild')}.`,
    })
  return [...new Set(addresses.split(' ').filter(Boolean))]
}
