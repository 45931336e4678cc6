/** Keeps a restart from starting a second primary, or an empty one. Redis takes its role from its configuration. */
import type { Explanation } from '#contract/plans'
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { askOrFail, askOrNull } from '#console/operations/members'
import type { RestartHook } from '#console/operations/restart/hook'
import { OperationError, text, type Condition, type Step } from '#console/operations/verb'
import { configFileOf } from './configuration'
import type { RedisContext, RedisControl } from './control'
import { groupsOf, type Member } from './group'
import { readStartup, roleInCommand, type Startup } from './startup'

const [AS_REPLICA, WITH_DATA] = ['starts-as-replica', 'starts-with-data']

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

const secondPrimary = ({ name }: Member, why: string, chinese: string): Explanation => ({
  message: text(`${name} would start as a second primary: ${why}.`, `${name} 将以第二个主节点的身份启动：${chinese}。`),
  advice: text(
    'Once it is a replica, give it replicaof: by CONFIG REWRITE, in its configuration file, or in its start command.',
    '请在它成为副本后为其设置 replicaof：可通过 CONFIG REWRITE、配置文件或启动命令。',
  ),
})

const unverified = (code: string, message: Explanation['message']): OperationError =>
  new OperationError({
    message,
    advice: text(`Check its configuration. To go on: --waive ${code}`, `请检查其配置。如要继续：--waive ${code}`),
  })

/** `startup` is null if the member is down. */
function startsAsReplica(
  member: Member,
  service: Parameters<typeof configFileOf>[0],
  startup: Startup | null,
  handsOver: boolean,
): Condition<RedisControl> {
  const file = startup?.file ?? configFileOf(service)
  const [command, given] = [fileProbe({ ...startup, file }), roleInCommand(service.start)]
  return {
    code: AS_REPLICA,
    text: text('Each replica starts as a replica again', '每个副本重启后仍是副本'),
    ...(file !== '' && { command }),
    canWaive: true,
    timeoutMs: 20_000,
    async check(context) {
      if (given === 'replica') return null
      if (given === 'primary')
        return secondPrimary(member, 'its start command has --replicaof no one', '其启动命令含有 --replicaof no one')
      const canRead = file !== '' && service.start !== ''
      const output = !canRead ? '' : (await context.shell(member.id, `${PRIVILEGES}\n${command}`)).output
      const last = output.match(/^\s*(replicaof|slaveof)\s.*/gim)?.at(-1)
      if (last !== undefined && !/\sno\s+one/i.test(last)) return null
      if (handsOver && file === '') return secondPrimary(member, 'it has no configuration file', '它没有配置文件')
      if (handsOver)
        return /^unwritable$/m.test(output)
          ? secondPrimary(member, `it cannot rewrite ${file}`, `它无法重写 ${file}`)
          : null
      const isKnown = /^readable$/m.test(output) && !/^\s*include\s/im.test(output)
      if (isKnown && startup?.hasChangedSource)
        return secondPrimary(member, `${file} has no replicaof`, `${file} 中没有 replicaof`)
      // It was started as the replica that it is.
      if (!isKnown && startup?.hasChangedSource === false) return null
      throw unverified(
        AS_REPLICA,
        text(
          `${member.name} may start as a second primary: no replicaof was found in a configuration file or its start command.`,
          `${member.name} 可能以第二个主节点的身份启动：未在配置文件或启动命令中找到 replicaof。`,
        ),
      )
    },
  }
}

async function keepsData(context: RedisContext, member: Member): Promise<boolean> {
  return askOrFail(context, member, async (control) => {
    const info = await control.info()
    const isEmpty = ![...info.keys()].some((name) => /^db\d+$/.test(name))
    return isEmpty || info.get('aof_enabled') === '1' || Boolean(await control.setting('save'))
  })
}

const startsWithData = (member: Member, isUp: boolean): Condition<RedisControl> => ({
  code: WITH_DATA,
  text: text('A primary starts with its data', '主节点启动后仍有其数据'),
  canWaive: true,
  async check(context) {
    if (isUp && (await keepsData(context, member))) return null
    throw unverified(
      WITH_DATA,
      text(
        `${member.name} may start as an empty primary, which also empties its replicas: neither appendonly nor save is known to be on.`,
        `${member.name} 可能以空的主节点启动，其副本也会随之清空：无法确认已启用 appendonly 或 save。`,
      ),
    )
  },
})

/** A switchover only reports a rewrite that fails. */
const saveRole = (member: Member): Step<RedisControl> => ({
  id: 'save-role',
  memberId: member.id,
  title: text(`Make sure that ${member.name} starts as a replica`, `确保 ${member.name} 以副本身份启动`),
  command: 'CONFIG REWRITE',
  async send(context) {
    await context
      .control(member.id)
      .send('config', 'rewrite')
      .catch((error: unknown) => {
        if (!(error instanceof OperationError)) throw error
        throw new OperationError(secondPrimary(member, 'CONFIG REWRITE fails', 'CONFIG REWRITE 失败'), {
          hadNoEffect: true,
        })
      })
  },
})

export const restartHook: RestartHook<RedisControl> = (cluster, memberId, isFollower, facts) => {
  const group = groupsOf(cluster).find(({ servers }) => servers.some(({ id }) => id === memberId))
  const member = group?.servers.find(({ id }) => id === memberId)
  if (group === undefined || member === undefined || facts === undefined) return {}
  const [startup, start] = [facts as Startup | null, cluster.services[memberId]?.start ?? '']
  if (!isFollower) return { conditions: [startsWithData(member, true)] }
  if (startup === null && group.primaries.length === 0)
    return group.servers.length > 1 ? { conditions: [startsWithData(member, false)] } : {}
  // A node of a cluster keeps its role in nodes.conf.
  if (group.mode === 'cluster') return {}
  const handsOver = group.primaries.includes(member)
  return {
    conditions: [startsAsReplica(member, { ...cluster.services[memberId], start }, startup, handsOver)],
    beforeStop: handsOver && roleInCommand(start) === null ? [saveRole(member)] : [],
  }
}
restartHook.inspect = (context, _cluster, id) => askOrNull(context, { id }, readStartup)
