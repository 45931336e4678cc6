/** The finding `newer-on-disk`. Pure. */
import type { ReadinessFinding } from '#contract/readiness'
import { listedNames, t } from '#core/base'
import { namesOf } from '../../engines/readiness/members'
import { printed } from '../fixes'
import type { NewerFile } from './scripts'

interface Compared {
  readonly name: string
  readonly newer: readonly NewerFile[]
}

export function findingOf(members: readonly Compared[]): ReadinessFinding | null {
  const faulty = members.filter(({ newer }) => newer.length > 0)
  if (faulty.length === 0) return null
  const [names, files] = [listedNames(namesOf(faulty)), faulty.flatMap(({ newer }) => newer)]
  const [hasProgram, hasCertificate] = ['program', 'certificate'].map((kind) => files.some((it) => it.kind === kind))
  const finding = {
    code: 'newer-on-disk',
    severity: 'warning',
    area: 'restart',
    members: faulty.map(({ name }) => name),
    values: faulty.flatMap(({ name: member, newer }) =>
      newer.map(({ kind, path, identity }) => ({ member, name: kind, value: `${path} (${identity ?? 'deleted'})` })),
    ),
    source: null,
  } as const
  const bare = faulty.filter(({ newer }) => newer.some(({ identity }) => identity === null))
  if (bare.length > 0)
    return {
      ...finding,
      title: t`The running program has been deleted from the disk on ${listedNames(namesOf(bare))}`,
      consequence: t`The member may be unable to start again`,
      ...printed(
        t`Install the program again, or make sure that the start command names another. Then restart the member.`,
      ),
    }
  return {
    ...finding,
    title: !hasCertificate
      ? t`The program on disk is newer than the running one on ${names}`
      : hasProgram
        ? t`The program or certificate on disk is newer than the running one on ${names}`
        : t`The certificate on disk is newer than the one in use on ${names}`,
    consequence: t`The update is not in effect yet, and any restart will apply it`,
    ...printed(t`Restart the members one at a time, leaving the leader until last.`),
    plan: { verb: 'restart', input: { all: true } },
  }
}
