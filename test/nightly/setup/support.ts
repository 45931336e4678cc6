/** A console without clusters beside a cluster, and the `cluster setup` of its user. */
import { expect } from 'vitest'
import { CLUSTER, MEMBERS, PATIENCE_MS, type Bed, type Site } from '../../bed'
import { BedConsole } from '../../bed/console'
import { HOME } from '../../bed/host'
import { built } from '../../integration/support/built'
import { until } from '../../integration/support/until'

export const LONG = { timeout: 600_000 }
export const EVERYTHING = ['--yes', '--accept-new', '--operations', '--grant-root', '--canary']

interface Printed {
  readonly checklist?: readonly { readonly id: string; readonly state: string }[]
  readonly problems?: readonly { readonly message: string; readonly hint: string | null }[]
}

/** The user has an alias for each member's host, and knows none of their keys. */
export function writeSshConfig(bed: Bed, user: string): void {
  const aliases = MEMBERS.map((name) => `Host ${name}\nHostName ${bed.host(name).address}\nUser ${user}\n`)
  bed.host('console').write(`${HOME}/.ssh/config`, aliases.join(''))
  bed.host('console').write(`${HOME}/.ssh/known_hosts`, '')
}

export async function startConsole(site: Site, sshUser = 'ops'): Promise<void> {
  writeSshConfig(site.bed, sshUser)
  site.consoles.push(new BedConsole(site.bed, 'console', {}))
  await site.quorate.start()
}

/** `open` lists the items of the checklist that are not done. */
export async function setUp({ quorate }: Site, ...flags: readonly string[]) {
  const { code, json, stdout, stderr } = await quorate.cli('cluster', 'setup', 'n1', CLUSTER, ...flags)
  const { checklist = [], problems } = json as Printed
  return {
    code,
    open: checklist.flatMap(({ id, state }) => (state === 'done' ? [] : `${id}: ${state}`)),
    problems: problems?.map(({ message, hint }) => `${message} ${hint}`).join('\n') ?? stdout + stderr,
  }
}

export const COMPLETE = { code: 0, open: [], problems: '' }

/** Returns the standard output of a setup with `--script` or `--yaml`. */
export async function printedBy({ quorate }: Site, ...flags: readonly string[]): Promise<string> {
  const argv = ['cluster', 'setup', 'n1', CLUSTER, ...flags, '--data', quorate.dataDirectory]
  const { code, stdout, stderr } = await quorate.host.exec([process.execPath, built.cliEntry, ...argv])
  expect(code, stderr).toBe(0)
  return stdout
}

export async function untilHealthy({ quorate }: Site): Promise<void> {
  let last = ''
  const isHealthy = async (): Promise<boolean> => {
    const [status] = (await quorate.call('clusters.status', {})).clusters
    last = status?.summary.sentence ?? ''
    return status?.summary.need === 'well'
  }
  await until('a healthy cluster', PATIENCE_MS, isHealthy, () => last)
}
