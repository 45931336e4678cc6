/**
 * Cuts a server off from its peers on loopback, while clients still reach it. That needs root, and a network namespace,
 * so that the machine's own firewall is never changed.
 */
import { execFile, execFileSync, spawnSync } from 'node:child_process'
import path from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { PATIENCE_MS } from './servers'

/** Set for the process that `unshare` starts. */
const IS_INSIDE = 'QUORATE_TEST_OWN_NETWORK'
const VITEST = path.join(import.meta.dirname, '../../../../node_modules/vitest/vitest.mjs')
const FIRST_GROUP_ID = 64_100
const TIMEOUT_MS = 4 * PATIENCE_MS

const nft = (script: string): void => void execFileSync('nft', ['-f', '-'], { input: script })

/** Each server runs under a group id of its own, and sets its bit in the mark of each connection on which it sends. */
export class Firewall {
  readonly #bits = new Map<string, number>()

  constructor() {
    const links = execFileSync('ip', ['-o', 'link', 'show', 'up'], { encoding: 'utf8' })
    if (links !== '') throw new Error('This is no new network namespace.')
    execFileSync('ip', ['link', 'set', 'lo', 'up'])
    nft(`table inet test {
      chain marks { type filter hook output priority 0; }
      chain cuts { type filter hook output priority 1; }
    }`)
    onTestFinished(() => nft('delete table inet test'))
  }

  /** Returns the command that starts a server behind the firewall. */
  wrap(name: string, command: readonly string[]): [string, ...string[]] {
    const [groupId, bit] = [FIRST_GROUP_ID + this.#bits.size, 1 << this.#bits.size]
    this.#bits.set(name, bit)
    nft(`add rule inet test marks meta skgid ${groupId} ct mark set ct mark or ${bit}`)
    return ['setpriv', `--regid=${groupId}`, '--clear-groups', ...command]
  }

  /** Drops both directions, also of open connections. */
  cut(name: string): void {
    const bit = this.#bits.get(name)
    nft(`add rule inet test cuts ct mark and ${bit} != 0 ct mark != ${bit} drop`)
  }

  heal(): void {
    nft('flush chain inet test cuts')
  }
}

/**
 * A nightly test that runs itself again in a network namespace without a default route. Where that is not possible, it
 * runs in place, without a firewall.
 */
export function testWithFirewall(name: string, story: (firewall: Firewall | undefined) => Promise<void>): void {
  test(name, { timeout: TIMEOUT_MS }, async ({ task, signal }) => {
    if (process.env[IS_INSIDE] !== undefined) return story(new Firewall())
    if (spawnSync('unshare', ['--net', 'nft', 'list', 'tables']).status !== 0) {
      console.warn('SKIPPED: the cut-off leader, which needs root and nftables.')
      return story(undefined)
    }
    const pattern = `${name.replace(/\W/g, '.')}$`
    const { stdout } = await promisify(execFile)(
      'unshare',
      ['--net', process.execPath, VITEST, 'run', '--project=nightly', task.file.filepath, '-t', pattern],
      { env: { ...process.env, [IS_INSIDE]: '1', NO_COLOR: '1' }, signal },
    )
    expect(stdout).toMatch(/Tests +1 passed/)
  })
}
