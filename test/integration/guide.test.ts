/** Follows the guide like a new user: its commands, in its order, against a fresh console and a real etcd. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { defaultDataDirectory } from '#console/platform/data-directory/default-data-directory'
import { ALL_VARIANTS } from '../variants'
import { commandsOf, GUIDE_PAGES } from '../docs/markdown'
import { built } from './support/built'
import { etcdInstalled, EtcdTestCluster } from './support/etcd-cluster'
import { temporaryFolder } from './support/folders'
import { startServe } from './support/serve-process'
import { until } from './support/until'

const TIMEOUT_MS = 60_000
/**
 * Commands that are only parsed (test/architecture/reference.test.ts). They need SSH hosts, Docker, another engine, a
 * pager or a configuration file, or would start a second console. functions.test.ts runs the examples of functions, and
 * the nightly part `examples` those of Compose.
 */
const NOT_RUN =
  /\b(db\d|db\/pg|etcd2|cache|billing|shop|patroni-demo|west|hosts|serve|discovery|publish|freeze|check quorate\.yaml|PLAN_ID)\b|\.example[:/]/
/** These take longer than all other pages, and other tests cover their commands. */
const NIGHTLY_PAGES = /\/(managed-clusters|sandbox)\.md$/
/** A reader repeats these until the cluster has settled, as does the test. */
const REPEATABLE = /^quorate (status|observe)\b/
/** Placeholders for IDs, and the list in which a reader finds each. */
const ID_LISTS = { RECEIVER_ID: 'alerts receivers', SILENCE_ID: 'alerts silences', INCIDENT_ID: 'incidents' }

test.skipIf(!etcdInstalled())('the commands of the guide work', { timeout: 600_000 }, async () => {
  const home = temporaryFolder()
  const alertsFile = path.join(home, 'alerts.json')
  const etcd = await EtcdTestCluster.start({ isCalm: true })
  onTestFinished(() => etcd.close())
  const secondEtcd = await EtcdTestCluster.start({ members: 1 })
  onTestFinished(() => secondEtcd.close())
  const env = { ...process.env, HOME: home, XDG_CONFIG_HOME: home, NODE: process.execPath, CLI: built.cliEntry }
  await startServe(['--data', defaultDataDirectory(process.platform, env)])

  async function shell(line: string) {
    const script = `quorate() { "$NODE" "$CLI" "$@"; }; ${line}`
    const child = spawn('sh', ['-c', script], { cwd: home, env, stdio: ['ignore', 'pipe', 'pipe'] })
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
    return { code: child.exitCode, stdout, stderr }
  }

  async function localized(command: string): Promise<string> {
    let line = command
      .replace('etcd1:2379', etcd.member('n1').endpoint)
      .replace('kv1:2379', secondEtcd.member('n1').endpoint)
      .replace('/tmp/quorate-alerts.json', alertsFile)
    for (const [placeholder, list] of Object.entries(ID_LISTS)) {
      if (!line.includes(placeholder)) continue
      const document = JSON.parse((await shell(`quorate ${list} --json`)).stdout) as Record<string, { id: string }[]>
      line = line.replace(placeholder, document[list.replace('alerts ', '')]?.[0]?.id ?? placeholder)
    }
    return line
  }

  const received = (status: string): Promise<boolean> =>
    until(`a ${status} alert at the receiver`, TIMEOUT_MS, () =>
      (existsSync(alertsFile) ? readFileSync(alertsFile, 'utf8') : '')
        .split('\n')
        .some((line) => line.includes('"alertname":"node-failed"') && line.includes(`"status":"${status}"`)),
    )

  for (const page of GUIDE_PAGES.filter((each) => ALL_VARIANTS || !NIGHTLY_PAGES.test(each))) {
    for (const command of commandsOf(page).filter((each) => !NOT_RUN.test(each))) {
      const expected = Number(/# exits (\d)/.exec(command)?.[1] ?? 0)
      // The guide tells the reader to wait for the alert.
      if (command === 'quorate alerts') await received('firing')
      const line = await localized(command)
      const run = async (): Promise<void> => {
        const { code, stdout, stderr } = await shell(line)
        expect(code, `${page}: ${command}\n${stdout}${stderr}`).toBe(expected)
      }
      await (REPEATABLE.test(command) ? vi.waitFor(run, { timeout: TIMEOUT_MS, interval: 250 }) : run())
    }
    if (page.endsWith('first-ten-minutes.md')) await received('resolved')
  }
  expect(readFileSync(path.join(home, 'report.html'), 'utf8')).toContain('Local cluster')
})
