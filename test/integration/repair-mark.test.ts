/** The condition `data-complete`, in a real shell of an ordinary user whom sudo refuses. */
import { execFileSync, spawnSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { isSatisfied } from '#contract/plans'
import { checkConditions } from '#console/operations/preflight'
import { wholeConditions } from '#console/operations/repair/start-role'
import { Session } from '#console/operations/session'
import { temporaryFolder } from './support/folders'

const NOBODY = 65_534
const MARK = 'mkdir lib/data.quorate; echo db n1 >lib/data.quorate/replacing'

async function check(setUp: string, service: object = {}, waive: string[] = []) {
  const cwd = temporaryFolder()
  const sh = (script: string) => execFileSync('sh', ['-ec', script], { cwd })
  sh(`umask 022; chmod 755 .; mkdir -p bin lib/data; ln -s /bin/false bin/sudo; ${setUp}`)
  const shell = async (_service: unknown, input: string) => {
    const env = { PATH: `${cwd}/bin:/usr/bin:/bin` }
    const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {}
    const { status, stdout, stderr } = spawnSync('sh', { input, cwd, env, encoding: 'utf8', ...user })
    return { exitCode: status ?? 1, output: stdout + stderr }
  }
  const cluster = {
    info: { name: 'db' },
    derivation: { groups: [] },
    moment: { atMs: 0, expected: [{ id: 'n1', name: 'n1' }], observations: [] },
    services: { n1: { host: 'db1', start: '', stop: '', dataDir: `${cwd}/lib/data`, runAs: 'postgres', ...service } },
  } as never
  const session = new Session({} as never, cluster, {} as never, shell)
  const { conditions } = await checkConditions(session, wholeConditions(cluster, 'n1'), waive, 'start')
  sh('chmod -R u+rwx lib')
  return { ...conditions[0], mayStart: conditions.every(isSatisfied) }
}

describe.runIf(process.platform === 'linux')('the mark of a repair', () => {
  const AS_OWNER = { runAs: '' }

  it.each([
    ['that was never repaired', 'chmod 0 lib/data', {}],
    ['in a container', 'chmod 0 lib', { container: 'db' }],
  ])('needs no privileges for a member %s', async (_name, setUp, service) => {
    expect(await check(setUp, service)).toMatchObject({ status: 'met' })
  })

  it.each([
    ['lib/data.quorate', {}, /ALL=\(postgres\) NOPASSWD: ALL$/],
    ['lib', {}, /ALL=\(postgres\) NOPASSWD: ALL$/],
    ['lib/data.quorate/replacing', AS_OWNER, /Let \S+ read \S+replacing/],
  ])('takes a grant or a waiver if %s is closed', async (path, service, grant) => {
    const setUp = `${MARK}; chmod 0 ${path}`
    const { status, mayStart, reason } = await check(setUp, service)
    expect({ status, mayStart }).toEqual({ status: 'unknown', mayStart: false })
    expect(`${reason?.message.en} ${reason?.advice?.en}`).toMatch(grant)
    expect(await check(setUp, service, ['data-complete'])).toMatchObject({ mayStart: true })
  })

  it('takes a waiver if no data directory is known', async () => {
    expect(await check(MARK, { dataDir: undefined })).toMatchObject({ status: 'unknown', mayStart: false })
    expect(await check(MARK, { dataDir: undefined }, ['data-complete'])).toMatchObject({ mayStart: true })
  })

  it('cannot be waived once it is read', async () => {
    expect(await check(MARK, AS_OWNER, ['data-complete'])).toMatchObject({ status: 'not-met', mayStart: false })
  })
})
