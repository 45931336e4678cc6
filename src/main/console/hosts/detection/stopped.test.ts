/** The real scripts on real files, with stand-ins for systemctl and docker. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { PRIVILEGES } from '#main/ssh'
import { parseProbe } from './probe'
import { withStoppedServer } from './stopped'

const DEFAULT_PORT = 7000
const LAYOUT = { units: /shopdb/, dataDir: /(?:^dir |DATA=)(\S+)/, dataMarker: 'control', filesInData: ['db.conf'] }

/** In the files and in the result, `~` is the root of the host. */
async function detect(files: Record<string, string>, port = DEFAULT_PORT) {
  const root = mkdtempSync(path.join(os.tmpdir(), 'quorate-stopped-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const programs = {
    'bin/systemctl': '#!/bin/sh\ncase $* in list*) echo a.service ;; *ExecStart*) cat ~/units ;; esac',
    'bin/docker': '#!/bin/sh\ncase $1 in ps) echo 1 ;; *) echo; cat ~/containers ;; esac',
  }
  for (const [name, text] of Object.entries({ ...programs, ...files })) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true })
    writeFileSync(path.join(root, name), `${text.replaceAll('~', root)}\n`, { mode: 0o755 })
  }
  const run = async (script: string) => {
    const input = `PATH=${root}/bin:$PATH\n${PRIVILEGES}\n${script.replace(/(?<=for root in )[^;]+/, root)}`
    return spawnSync('/bin/sh', ['-c', input], { encoding: 'utf8' }).stdout
  }
  const signature = { programs: [], files: [`${root}/etc/*/*/db.conf`], port: /^port (\d+)/, layout: LAYOUT }
  const sought = { endpoint: `db1:${port}`, signature, sshAddress: 'db1' }
  const examined = { sought, probe: parseProbe(''), finding: { kind: 'absent' }, layout: null } as const
  const { layout } = await withStoppedServer(run, examined, DEFAULT_PORT)
  return layout && JSON.parse(JSON.stringify({ ...layout.fields, runAs: undefined }).replaceAll(root, '~'))
}

const unit = (name: string, changedAt: number) =>
  `Id=${name}.service\nExecStart={ path=/bin/x ; argv[]=/bin/x start ; }\nStateChangeTimestampMonotonic=${changedAt}\n`

describe.runIf(process.platform === 'linux')('a member that is not running', () => {
  it('gets the unit whose configuration has its port', async () => {
    const found = await detect({
      units: [unit('shopdb-exporter', 9), unit('shopdb@1-other', 8), unit('shopdb@1-main', 7)].join('\n'),
      'etc/1/other/db.conf': 'port 7001\ndir ~/other',
      'etc/1/main/db.conf': 'port 7000\ndir ~/data',
      'data/log/server.log': '',
      'data/log/slow.log': '',
    })
    expect(found).toEqual({
      unit: 'shopdb@1-main.service',
      configFile: '~/etc/1/main/db.conf',
      dataDir: '~/data',
      logFiles: ['~/data/log/server.log'],
    })
  })

  it('gets the usual configuration file without a unit, if no other has its port', async () => {
    const files = {
      'etc/1/main/db.conf': 'port 7000\ndir ~/data',
      'etc/1/other/db.conf': 'port 7001\ndir ~/other',
      'etc/1/portless/db.conf': 'dir ~/third',
      'data/log/server.log': '',
    }
    expect(await detect(files)).toEqual({
      configFile: '~/etc/1/main/db.conf',
      dataDir: '~/data',
      logFiles: ['~/data/log/server.log'],
    })
    expect(await detect(files, 7070)).toBeNull()
    expect(await detect({ ...files, 'etc/1/copy/db.conf': 'port 7000\ndir ~/copy' })).toBeNull()
  })

  it('does not get the usual configuration file if a server has run elsewhere', async () => {
    const usual = { 'etc/1/main/db.conf': 'port 7000\ndir ~/packaged' }
    expect(await detect({ ...usual, 'data/control': '' })).toEqual({ dataDir: '~/data' })
    expect(await detect({ ...usual, 'out/shopdb.log': '' })).toEqual({ logFiles: ['~/out/shopdb.log'] })
  })

  it('gets the container that publishes its port, and the data on its volume', async () => {
    const container = (name: string, port: number) =>
      `container /${name} shopdb:1 bridge 2026-01-01T00:00:00Z\nports {"HostPort":"${port}"}\nvariable DATA=/in/data\nmount /in:~/${name}\n`
    const containers = [container('one', 7000), container('two', 7002)].join('\n')
    expect(await detect({ containers }, 7002)).toEqual({ container: 'two', dataDir: '~/two/data' })
  })

  it('gets the only recent data directory and log, unless its port is mistyped', async () => {
    const files = { 'data/control': '', 'out/shopdb.log': '', 'out/nginx.log': '' }
    expect(await detect(files)).toEqual({ dataDir: '~/data', logFiles: ['~/out/shopdb.log'] })
    expect(await detect(files, 7070)).toBeNull()
  })

  it('gets no data directory or log that may belong to another instance', async () => {
    expect(await detect({ 'a/control': '', 'b/control': '', 'shopdb-a.log': '', 'shopdb-b.log': '' })).toBeNull()
  })
})
