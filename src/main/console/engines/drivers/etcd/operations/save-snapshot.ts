/** The verb `backup`: a snapshot of one member, in a file on the console's machine. */
import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import path from 'node:path'
import type { Refusal } from '#contract/operations'
import { formatBytes } from '#core/observe'
import { text, type Procedure, type Verb } from '#console/operations/verb'
import type { EtcdControl } from './control'
import {
  bestOf,
  catchUp,
  CHECK_TIMEOUT_MS,
  LEADERLESS,
  leaderOf,
  learnerRefusal,
  memberOf,
  permitted,
  rankVoters,
  votersOf,
  whyBehind,
  without,
  type EtcdStep,
  type Member,
  type Ranking,
} from './members'
import { download, exists, publish, verify, whyUnwritable } from './snapshot-file'

const FILE_TIMEOUT_MS = 60 * 60_000

interface Facts {
  readonly ranking: Ranking
  /** Makes the name of the unfinished file unique. */
  readonly nonce: string
}

const backupSteps = (source: Member, partial: string, file: string): EtcdStep[] => [
  catchUp(source),
  {
    id: 'save',
    memberId: source.id,
    title: text(`Save a snapshot of ${source.name}`, `保存 ${source.name} 的快照`),
    command: `etcdctl snapshot save ${partial}`,
    timeoutMs: FILE_TIMEOUT_MS,
    send: (context) => download(context.control(source.id).snapshot(), partial, context.signal),
    undo: () => rm(partial, { force: true }),
  },
  {
    id: 'verify',
    memberId: null,
    title: text('Read it back, and verify its checksum', '回读快照并验证其校验和'),
    command: '',
    timeoutMs: FILE_TIMEOUT_MS,
    async send(context) {
      const { bytes, sha256 } = await verify(partial)
      const size = formatBytes(bytes)
      context.report(
        text(`The snapshot has ${size}, and the SHA-256 ${sha256}.`, `快照大小为 ${size}，SHA-256 为 ${sha256}。`),
      )
    },
  },
  {
    id: 'publish',
    memberId: null,
    title: text(`Name it ${file}`, `将其命名为 ${file}`),
    command: '',
    isPointOfNoReturn: true,
    timeoutMs: FILE_TIMEOUT_MS,
    send: () => publish(partial, file),
    isDone: async () => !(await exists(partial)) && exists(file),
  },
]

export const BACKUP: Verb<EtcdControl, Facts> = {
  id: 'backup',
  title: text('Back up', '备份'),
  description: text('Saves a verified snapshot in a new file.', '将经过验证的快照保存到一个新文件。'),
  risk: 'none',
  inputs: { member: 'optional', file: 'required' },
  inspect: async (context, cluster) => ({
    ranking: await rankVoters(context, cluster),
    nonce: randomBytes(4).toString('hex'),
  }),
  plan(cluster, { member, file = '' }, { ranking, nonce }): Procedure<EtcdControl> | Refusal {
    if (!path.isAbsolute(file) || file.endsWith(path.sep) || file.includes('\0'))
      return {
        code: 'bad-argument',
        message: text(
          "--file needs the absolute path of a file on the console's machine.",
          '--file 需要控制台所在机器上某个文件的绝对路径。',
        ),
      }
    const leader = leaderOf(cluster)
    if (leader === undefined) return LEADERLESS
    // A follower spares the leader's disk and network.
    const followers = without(votersOf(cluster), leader).filter(({ id }) => ranking.includes(id))
    const source = member === undefined ? (bestOf(followers, ranking) ?? leader) : memberOf(cluster, member)
    if (!source.voter) return learnerRefusal(source)
    const { canLose } = cluster.derivation.margin
    return {
      summary: text(`A snapshot of ${source.name} is saved as ${file}.`, `${source.name} 的快照将保存为 ${file}。`),
      tolerates: { during: canLose, after: canLose },
      undo: text('Delete the file.', '删除该文件即可。'),
      warnings: [
        text('The file holds all keys and password hashes, unencrypted.', '该文件包含所有键和密码哈希，且未加密。'),
      ],
      conditions: [
        {
          code: 'member-ready',
          text: text(`${source.name} has applied all that is committed`, `${source.name} 已应用所有已提交的条目`),
          timeoutMs: CHECK_TIMEOUT_MS,
          check: (context) => whyBehind(context, source),
        },
        {
          code: 'file-is-new',
          text: text('The file does not exist, and its directory has room for it', '该文件不存在，且其目录有足够空间'),
          check: async (context) => whyUnwritable(file, (await context.control(source.id).status()).dbSize),
        },
        permitted(leader),
      ],
      steps: backupSteps(source, path.join(path.dirname(file), `quorate-${nonce}.partial`), file),
    }
  },
}
