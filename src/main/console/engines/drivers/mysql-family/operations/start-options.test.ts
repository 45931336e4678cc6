import { execFile } from 'node:child_process'
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { MissingProgram, modeBy, preambleFor, readOptions, runnerOf } from './start-options'

/** `DIR` stands for the directory of the files. */
function host(files: Readonly<Record<string, string>>) {
  const directory = mkdtempSync(path.join(os.tmpdir(), 'quorate options '))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  mkdirSync(path.join(directory, 'conf.d'))
  for (const [name, content] of Object.entries(files))
    writeFileSync(path.join(directory, name), content.replaceAll('DIR', directory), { mode: 0o644 })
  const printed: string[] = []
  async function run(script: string): Promise<string[]> {
    const { stdout } = await promisify(execFile)('sh', ['-c', `${preambleFor('')}\n${script}`])
    printed.push(stdout)
    return stdout.split('\n').filter(Boolean)
  }
  const modeOf = async (start: string) =>
    modeBy(await readOptions(run, { start, pidFile: null, groups: ['mysqld'] }), 'read_only')
  const mode = (args = '') => modeOf(`nohup /usr/sbin/mariadbd --defaults-file='${directory}/my.cnf' ${args} >log &`)
  return { directory, printed, mode, modeOf }
}

test.each([
  ['[mysqld]\nread_only', '', true],
  ['[MySQLd]\r\n  loose-read-only = "ON" # replicas\r\n', '', true],
  ['[mysqld]\nread_only=1\nskip-read-only', '', false],
  ['[mysqld]\n#read_only=1\ninnodb_read_only=1\n[client]\nread_only=1', '', false],
  ['[mysqld]\nread_only=1', '--read-only=0', false],
  ['[mysqld]', '-u mysql --read-only', true],
  ['[mysqld.b]\nread_only', '', false],
  ['[mysqld.b]\nread_only', '--defaults-group-suffix=.b', true],
  ['[mysqld]\nread_only=perhaps', '', null],
])('%j with "%s" starts read-only: %s', async (content, args, isReadOnly) => {
  expect(await host({ 'my.cnf': content }).mode(args)).toMatchObject({ isReadOnly })
})

test('the last included file that the server reads decides, and no password leaves the host', async () => {
  const { directory, printed, mode } = host({
    'my.cnf':
      '[mysqld]\nread_only\nwsrep_sst_auth=a:sesame\nreport_password=sesame\n!include DIR/missing\n!includedir DIR/conf.d/',
    'conf.d/1.cnf': '[mysqld]\nread_only=1',
    'conf.d/2.cnf': '[mysqld]\n!include DIR/client\nread_only=0',
    'conf.d/3.cnf.old': '[mysqld]\nread_only=1',
    'conf.d/4.cnf': '[mysqld]\nread_only=1',
    client: '[client]\npassword=sesame',
  })
  chmodSync(path.join(directory, 'conf.d/4.cnf'), 0o666)
  expect(await mode()).toMatchObject({ isReadOnly: false, setting: `read_only=0 (${directory}/conf.d/2.cnf)` })
  expect(printed.join()).not.toContain('sesame')
})

test.each(['!include DIR/my.cnf', '!include DIR/conf.d', '!include relative.cnf', 'init_file=DIR/init.sql'])(
  'with %s, the options are unknown',
  async (line) => {
    const files = { 'my.cnf': `[mysqld]\nread_only\n${line}`, 'init.sql': 'SET GLOBAL read_only = 0;' }
    await expect(host(files).mode()).rejects.toThrow('Command failed')
  },
)

test.each(['./start.sh', 'mariadbd --read-only $OPTIONS', 'systemctl start mysqld --no-block'])(
  'without a process, those of "%s" are unknown',
  async (start) => {
    await expect(host({}).modeOf(start)).rejects.toThrow('unknown')
  },
)

test.each(['sh: 7: tr: not found', 'sh: 1: eval: tr: not found', '/bin/bash: line 7: tr: command not found'])(
  'a script that succeeds with "%s" has not read the options',
  async (output) => {
    const context = { shell: () => Promise.resolve({ exitCode: 0, output }) }
    await expect(runnerOf(context as never, { id: 'n1' } as never, '')('')).rejects.toBeInstanceOf(MissingProgram)
  },
)
