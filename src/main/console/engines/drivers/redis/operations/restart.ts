/** Keeps a restart from starting a second primary. Redis takes its role from its configuration. */
import type { Explanation } from '#contract/plans'
import { remedy, t, type Translations } from '#core/base'
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { askOrNull } from '#console/operations/members'
import { lastReportOf } from '#console/operations/repair/start-role'
import type { RestartHook } from '#console/operations/restart/hook'
import { OperationError, type Condition, type Step } from '#console/operations/verb'
import { configFileOf, factsOf, type FactSubject } from '#console/operations/member-facts'
import { besideServer, launchOf } from '#console/operations/deployment'
import { FACTS } from './facts'
import type { RedisControl } from './control'
import { groupsOf, type Member } from './group'
import { readStartup, roleInCommand, type Startup } from './startup'

const AS_REPLICA = 'starts-as-replica'

/** Prints nothing for a server in a container, whose paths are not the host's. A rewrite replaces the file. */
const fileProbe = ({ file, pid }: Pick<Startup, 'file'> & Partial<Startup>): string =>
  [
    `f=${shellQuote(file)}`,
    ...(pid === undefined
      ? []
      : [
          `grep -qE 'redis|valkey' /proc/${Number(pid)}/comm || exit; u=$(stat -c %U /proc/${Number(pid)})`,
          `case $(id -un) in "$u") find "\${f%/*}" -prune ! -writable -printf 'unwritable\\n' ;; root) runuser -u "$u" -- test ! -w "\${f%/*}" && echo unwritable ;; esac`,
        ]),
    `as_reader "$f" test -r "$f" && echo readable && as_reader "$f" grep -iE '^[[:space:]]*(replicaof|slaveof|include)[[:space:]]' "$f"`,
  ].join('\n')

const secondPrimary = ({ name }: Member, why: Translations): Explanation => ({
  message: t`${name} would start as a second primary: ${why}.`,
  advice: t`Once the member is a replica, make its replicaof setting permanent: run CONFIG REWRITE, or add the setting to its configuration file or start command.`,
})

const unverified = (code: string, message: Explanation['message']): OperationError =>
  new OperationError({
    message,
    advice: t`Check the member’s configuration. To continue anyway, skip this check: ${remedy.waive(code)}`,
  })

/** `startup` is null if the member is down. */
function startsAsReplica(
  subject: FactSubject & { readonly member: Member },
  startup: Startup | null,
  handsOver: boolean,
): Condition<RedisControl> {
  const { member, service } = subject
  const file = startup?.file ?? factsOf(subject, FACTS).configFile[0]?.value ?? ''
  const [command, given] = [fileProbe({ ...startup, file }), roleInCommand(launchOf(service))]
  return {
    code: AS_REPLICA,
    text: t`Each replica will restart as a replica`,
    ...(file !== '' && { command }),
    canWaive: true,
    timeoutMs: 20_000,
    async check(context) {
      if (given === 'replica') return null
      if (given === 'primary') return secondPrimary(member, t`its start command has --replicaof no one`)
      const defined = service.deployment?.launch.role
      if (defined?.source === null) return secondPrimary(member, t`its container’s command has no --replicaof`)
      if (defined && handsOver) return secondPrimary(member, t`its container does not keep a rewritten ${file}`)
      if (startup === null) configFileOf(subject, FACTS.syntax)
      const canRead = file !== '' && service.start !== ''
      const output = !canRead
        ? ''
        : (await context.shell(member.id, besideServer(service, `${PRIVILEGES}\n${command}`))).output
      const last = output.match(/^\s*(replicaof|slaveof)\s.*/gim)?.at(-1)
      if (last !== undefined && !/\sno\s+one/i.test(last)) return null
      if (handsOver && file === '') return secondPrimary(member, t`it has no configuration file`)
      if (handsOver) return /^unwritable$/m.test(output) ? secondPrimary(member, t`it cannot rewrite ${file}`) : null
      const isKnown = /^readable$/m.test(output) && !/^\s*include\s/im.test(output)
      if (isKnown && startup?.hasChangedSource) return secondPrimary(member, t`${file} has no replicaof`)
      // It was started as the replica that it is.
      if (!isKnown && startup?.hasChangedSource === false) return null
      throw unverified(
        AS_REPLICA,
        t`${member.name} may start as a second primary: no replicaof was found in a configuration file or its start command.`,
      )
    },
  }
}

/** A switchover only reports a rewrite that fails. */
const saveRole = (member: Member): Step<RedisControl> => ({
  id: 'save-role',
  memberId: member.id,
  title: t`Make sure that ${member.name} starts as a replica`,
  command: 'CONFIG REWRITE',
  async send(context) {
    await context
      .control(member.id)
      .send('config', 'rewrite')
      .catch((error: unknown) => {
        if (!(error instanceof OperationError)) throw error
        throw new OperationError(secondPrimary(member, t`CONFIG REWRITE fails`), { hadNoEffect: true })
      })
  },
})

export const restartHook: RestartHook<RedisControl> = (
  cluster,
  memberId,
  isFollower,
  facts,
  _isLeaderFirst,
  hasLed = false,
) => {
  const group = groupsOf(cluster).find(({ servers }) => servers.some(({ id }) => id === memberId))
  const member = group?.servers.find(({ id }) => id === memberId)
  if (group === undefined || member === undefined || facts === undefined) return {}
  const [startup, start] = [facts as Startup | null, cluster.services[memberId]?.start ?? '']
  const mayBeFailedPrimary =
    startup === null && group.primaries.length === 0 && lastReportOf({ cluster, member })?.groups[0]?.role !== 'replica'
  if (!isFollower || mayBeFailedPrimary) return {}
  // A node of a cluster keeps its role in nodes.conf.
  if (group.mode === 'cluster') return {}
  // Without host access, only a rewrite that succeeds shows how a former primary starts.
  const handsOver = group.primaries.includes(member) || (hasLed && start === '')
  return {
    conditions: [
      startsAsReplica(
        { cluster, member, service: { host: '', ...cluster.services[memberId], start } },
        startup,
        handsOver,
      ),
    ],
    beforeStop:
      handsOver && roleInCommand(launchOf(cluster.services[memberId] ?? {})) === null ? [saveRole(member)] : [],
  }
}
restartHook.inspect = (context, _cluster, id) => askOrNull(context, { id }, readStartup)
