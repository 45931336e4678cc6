/** The scripts that replace a member's data, in a real shell on a folder of the test. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { asTranslations } from '#core/base'
import { keepOwnFiles } from '#console/engines/drivers/mysql-family/operations/copier/own-files'
import {
  KEEP_OWN,
  OWN_FUNCTIONS,
  readOwnFiles,
  RESTORE_OWN,
} from '#console/engines/drivers/postgres/operations/repair/own-files'
import { planCopy, rateOf, setAsideStep, type Copy } from '#console/operations/repair/replace-data'
import type { Target } from '#console/operations/repair/hook'
import { survey } from '#console/operations/repair/host'
import { hostStep, measureSave, saveStep } from '#console/operations/repair/steps'
import { OperationError, type Context, type Step } from '#console/operations/verb'
import { installed } from './engines/support/servers'
import { temporaryFolder } from './support/folders'
import { until } from './support/until'

const NOTHING = () => ({ state: 'none', count: 0, unit: 'bytes' }) as const

const scriptStep = (target: Target, script: string): Step<unknown> =>
  hostStep(target, { id: 'script', title: asTranslations('Script'), script })

function setUp() {
  const cwd = temporaryFolder()
  const sh = (script: string): string => execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' }).trim()
  sh(`mkdir "it's data"; ln -s "it's data" data; echo n1 >data/id; echo old >data/rows`)
  const memory = new Map<string, string>()
  const context = {
    async shell(_id: string, input: string) {
      const child = spawn('sh', { env: { ...process.env, PATH: `${cwd}/bin:${process.env['PATH']}` } })
      child.stdin.end(input)
      const [stdout, stderr, [exitCode]] = await Promise.all([
        text(child.stdout),
        text(child.stderr),
        once(child, 'close'),
      ])
      return { exitCode: exitCode as number, output: stdout + stderr }
    },
    remember: (key: string, value: string) => memory.set(key, value),
    recall: (key: string) => memory.get(key),
    report: () => undefined,
  } as unknown as Context<unknown>
  const target = {
    cluster: { info: { name: 'db' }, moment: { expected: [], observations: [] }, services: {} },
    member: { id: 'n1', name: 'n1' },
    leader: { id: 'n2', name: 'n2' },
    service: { host: 'here', start: '', stop: '' },
    request: {},
    stamp: 'now',
    directory: `${cwd}/data`,
    proof: 'grep -qx n1 "$dir/id" || fail "not its directory"',
  } as unknown as Target
  async function run(...steps: Step<unknown>[]): Promise<void> {
    for (const step of steps) {
      await step.send?.(context)
      await until(
        step.id,
        20_000,
        async () =>
          step
            .isDone?.(context)
            .catch((error: unknown) => (error instanceof OperationError ? Promise.reject(error) : false)) ?? true,
      )
    }
  }
  /** `isTight`: the volume holds only one copy. */
  async function copy(script: string, isTight = false, more: Partial<Copy<unknown>> = {}) {
    const found = { ...(await survey(context, target)), ...(isTight && { bytes: 1e11, freeBytes: 0 }) }
    const { rehearsal, steps } = planCopy(target, found, { script, bytes: 1_024, ...more })
    return [...rehearsal, ...steps]
  }
  /** Stands in for a program of the host. */
  const standIn = (name: string, script: string): string =>
    sh(`mkdir -p bin; cat >bin/${name} <<'END'\n#!/bin/sh\ncd ${cwd}\n${script}\nEND\nchmod +x bin/${name}`)
  /** The volume is full once the file `full` exists. */
  const fillsUp = (): string =>
    standIn(
      'stat',
      `case $1 in -f*) [ ! -e full ] || exec echo 1 1000000 4096 ;; esac; cd "$OLDPWD"; exec /usr/bin/stat "$@"`,
    )
  return { cwd, sh, run, copy, context, target, standIn, fillsUp }
}

describe.runIf(process.platform === 'linux')('a repair', () => {
  it('keeps the old data when each step is sent twice', async () => {
    const { sh, run, copy } = setUp()
    await run(...(await copy('echo new >"$new/rows"')).flatMap((step) => [step, step]))
    expect(sh('cat data/* *.quorate/now/old-data/*')).toBe('new\nn1\nold')
  })

  it('keeps every folder that the configuration of PostgreSQL reads from, and inherits none', async () => {
    const { cwd, sh, run, copy, context, target: plain } = setUp()
    const target = { ...plain, prelude: `options=$dir/postmaster.opts; setting() { :; }\n${OWN_FUNCTIONS}` }
    const folders = `local 'a (b)' pg_site keys auth names linked scripts secrets flags`
    const fill = (owner: string, more: string): string =>
      `for f in ${folders} global extension ${more}; do mkdir "$f"; touch "$f/${owner}"; done`
    sh(`cd data; ${fill('own', '')}; ln -s linked/own pg_ident.conf
      echo '/bin/postgres "-D" "${cwd}/data" "-c" "ssl_ca_file=flags/own"' >postmaster.opts
      echo "INCLUDE '../a (b)/own' # nested" >local/1.conf; echo "include '${cwd}/data/pg_site/own'" >'a (b)/own'
      echo 'host all app,@../names/own all trust' >auth/own
      printf '%s\\n' "include_dir = 'local'" "include_if_exists 'absent/theirs'" "ssl_key_file='keys/own'" \
        "hba_file = 'auth/own'" "archive_command = 'sh scripts/own %p'" "include 'global/own'" \
        "primary_conninfo = 'passfile=''secrets/own'' user=a'" "# include_dir 'extension'" >postgresql.conf`)
    expect(await readOwnFiles(context, target)).toMatchObject({ extra: ['extension'], amongData: ['global/own'] })
    const copying = await copy(`cd "$new"; ${fill('theirs', 'absent')}`)
    await run(scriptStep(target, KEEP_OWN), ...copying, scriptStep(target, RESTORE_OWN))
    expect(sh('cd data; echo */theirs; ls */own | wc -l')).toBe('extension/theirs global/theirs\n10')
  })

  it('keeps what the option files of MySQL name, even if it looks like data', async () => {
    const { cwd, sh, run, target } = setUp()
    sh(`cd data; mkdir empty mysql; touch mysql/t.ibd mysql/key.pem; head -c 2M /dev/zero >init.sql
      printf '%s\\n' '!includedir ${cwd}/data/empty' '!include ${cwd}/data/ib_tuning.cnf' >../my.cnf
      printf '%s\\n' 'ssl-key = "mysql/key.pem" # own' 'init_file=init.sql' >ib_tuning.cnf`)
    await run(scriptStep(target, keepOwnFiles({ defaults_file: { value: `${cwd}/my.cnf`, origin: 'mysqld' } })))
    expect(sh('cd *.quorate/own-files; echo * */*')).toBe('empty ib_tuning.cnf id init.sql mysql rows mysql/key.pem')
  })

  it('stops at the first failed line of a copy, and removes it', async () => {
    const { sh, run, copy } = setUp()
    await expect(run(...(await copy('touch "$new/rows"; false; true')))).rejects.toThrow('exited with 1')
    expect(sh('cat data/rows; ls *.quorate')).toBe('old\nnow')
  })

  it.each([
    ['echo n2 >data/id', 'not its directory'],
    ['mkdir data/.ssh', 'not its data'],
    [
      `mkdir "it's data.quorate"; cd *.quorate; echo db n1 >replacing; touch -d yesterday replacing`,
      'has changed since',
    ],
  ])('moves nothing after %s', async (change, reason) => {
    const { sh, run, target } = setUp()
    sh(change)
    await expect(run(setAsideStep(target))).rejects.toThrow(reason)
    expect(sh('cat data/rows')).toBe('old')
  })

  it('moves nothing that a process uses', async () => {
    const { run, target } = setUp()
    const server = spawn('cat', { cwd: target.directory })
    onTestFinished(() => void server.kill())
    await once(server, 'spawn')
    await expect(run(setAsideStep(target))).rejects.toThrow(`in use by cat (${server.pid})`)
  })

  it('deletes nothing that was written after the save', async () => {
    const { sh, run, copy, target } = setUp()
    const steps = await copy(':', true)
    await run(saveStep(target, { script: ':', found: NOTHING }))
    sh('echo later >data/rows')
    await expect(run(...steps)).rejects.toThrow('since its lost writes were saved')
    expect(sh('cat data/rows')).toBe('later')
  })

  it('deletes nothing after a failed rehearsal', async () => {
    const { sh, run, copy } = setUp()
    await expect(run(...(await copy(':', true, { rehearsal: { script: 'fail denied' } })))).rejects.toThrow('denied')
    expect(sh('cat data/rows')).toBe('old')
  })

  it('deletes nothing for a copy that its rehearsal has found too large', async () => {
    const { sh, run, copy } = setUp()
    const steps = await copy(':', true, { rehearsal: { script: 'echo 999999999999999999 >"$work/copy-bytes"' } })
    await expect(run(...steps)).rejects.toThrow('Nothing was deleted')
    expect(sh('cat data/rows')).toBe('old')
  })

  it('ends a copy on the host before the volume is full', async () => {
    const { cwd, sh, run, copy, fillsUp } = setUp()
    fillsUp()
    const steps = await copy(`touch "$new/rows" ${cwd}/full; trap '' TERM; sleep 600 & echo $! >${cwd}/pid; wait`)
    await expect(run(...steps)).rejects.toThrow('No space is left')
    expect(sh('cat data/rows; ls *.quorate; grep -s VmSize /proc/$(cat pid)/status || :')).toBe('old\nnow')
  })

  it('removes what a failed save has added, and keeps what was saved before', async () => {
    const { cwd, sh, run, target, fillsUp } = setUp()
    fillsUp()
    await run(saveStep(target, { script: 'keep "$dir/rows" "$saved/first"', found: NOTHING }))
    const script = `keep "$dir/rows" "$saved/second"; touch ${cwd}/full; keep "$dir/rows" "$saved/third"`
    await expect(run(saveStep(target, { script, found: NOTHING }))).rejects.toThrow('No space')
    expect(sh('ls *.quorate/now/lost-writes')).toBe('first')
  })

  it('removes what a killed save has added', async () => {
    const { sh, run, target } = setUp()
    const script = `touch "$saved/part"; read -r _ _ _ parent _ </proc/self/stat; kill -s KILL $parent`
    await expect(run(saveStep(target, { script, found: NOTHING }))).rejects.toThrow('137')
    await until('the clean-up', 20_000, () => sh('ls *.quorate/now/lost-writes') === '')
  })

  it('counts the logs among what is saved', async () => {
    const { cwd, sh, context, target } = setUp()
    sh('head -c 5000 /dev/zero >log')
    const service = { ...target.service, logFiles: [`${cwd}/log`, `${cwd}/missing`] }
    expect(await measureSave(context, { ...target, service }, 'echo 30; echo 4')).toEqual({
      path: `${cwd}/it's data.quorate/now/lost-writes`,
      bytes: 5_034,
      sharesVolume: true,
    })
  })

  it('labels the new folder before the copy, or copies nothing', async () => {
    const { sh, run, copy, standIn } = setUp()
    standIn('stat', `case $2$3 in %C*new-data) echo var_lib_t ;; %C*) echo db_t ;; *) exec /usr/bin/stat "$@" ;; esac`)
    standIn('chcon', 'exit 1')
    await expect(run(...(await copy(':')))).rejects.toThrow('SELinux label')
    standIn('chcon', 'echo "$1" >"$2/label"')
    await run(...(await copy('cp "$new/label" "$new/rows"')))
    expect(sh('cat data/rows')).toMatch(/^--reference=.*it's data$/)
  })

  it.runIf(installed('acl', 'setfacl'))(
    'gives the new files the ACLs of the old, also after deleting them',
    async () => {
      const { sh, run, copy } = setUp()
      sh('setfacl -m u:nobody:r data/rows; setfacl -dm u:daemon:r data/')
      await run(...(await copy('touch "$new/rows" "$new/more"', true)))
      expect(sh('getfacl -c data/rows')).toContain('user:nobody:r--')
      expect(sh('getfacl -c data/more')).toContain('user:daemon:r--')
    },
  )

  it('names the links that a copy does not carry over', async () => {
    const { sh, context, target } = setUp()
    sh('mkdir data/member; ln -s /elsewhere data/member/wal; ln -s /logs data/log')
    const copy = { script: ':', bytes: 1, keeps: (link: string) => link === 'log' }
    expect(planCopy(target, await survey(context, target), copy).space.en).toMatch(
      /will not be recreated.*: member\/wal\.$/,
    )
  })

  it('copies beside the data on a mount point that has room', async () => {
    const { context, target } = setUp()
    const found = { ...(await survey(context, target)), isMountPoint: true, freeBytes: 1e11 }
    expect(planCopy(target, found, { script: ':', bytes: 1 }).steps.map(({ id }) => id)).toEqual([
      'copy',
      'replace-data',
    ])
  })

  it('takes only rates that it can keep', () =>
    expect(['50M', '1.5 MiB/s', '50', '2G', '1M; id'].map((maxRate) => rateOf({ maxRate }))).toEqual([
      52_428_800,
      1_572_864,
      null,
      null,
      null,
    ]))
})
