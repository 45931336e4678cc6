/** The host part of the grants script opens a log to the SSH user, and to nobody else. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { describe, expect, it, onTestFinished } from 'vitest'
import { HOST_FUNCTIONS } from '#console/setup/permissions'
import { installed } from './engines/support/servers'

const canSetAcls = process.getuid?.() === 0 && installed('acl', 'setfacl')

/** The server runs as `daemon`, and the SSH user is `nobody`. `bin` is a stranger, and `sys` is in the server's group. */
function afterSharing(preparation: string, log: string, question: string): string {
  const cwd = mkdtempSync('/tmp/quorate-sharing-')
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const script = `set -ef; ${HOST_FUNCTIONS}
    write() { runuser -u daemon -- sh -c "umask $1; echo line >$2"; }
    readers() { for each in nobody bin 'sys -g daemon'; do ! runuser -u $each -- test -r "$1" || echo $each; done; }
    chmod 755 .; install -d -o daemon -g daemon logs; install -d -o daemon -g daemon -m 700 data
    ${preparation}
    share nobody daemon "$PWD/${log}" "$PWD/data"
    ${question}`
  const { status, stdout, stderr } = spawnSync('sh', ['-c', script], { cwd, encoding: 'utf8' })
  expect(status, stderr).toBe(0)
  return stdout.trim()
}

describe.skipIf(!canSetAcls)('sharing a log', () => {
  it('keeps new private logs from the group and others', () => {
    expect(afterSharing('write 077 logs/a', 'logs/a', 'write 077 logs/b; readers logs/a; readers logs/b')).toBe(
      'nobody\nnobody',
    )
  })

  it('leaves new files to the umask where not all are private', () => {
    const question = 'write 077 logs/b; write 027 logs/c; readers logs/a; readers logs/b; readers logs/c'
    expect(afterSharing('write 077 logs/a; write 027 logs/x', 'logs/a', question)).toBe('nobody\nsys -g daemon')
  })

  it('does not widen a mask', () => {
    expect(afterSharing('write 077 logs/a; setfacl -m u:bin:r,m::- logs/a', 'logs/a', 'readers logs/a')).toBe('')
  })

  it.each(['data', 'logs'])('leaves the mode of the data directory %s', (folder) => {
    const preparation = `chmod 700 ${folder}; touch logs/PG_VERSION; write 077 ${folder}/a`
    expect(afterSharing(preparation, `${folder}/a`, `stat -c %a ${folder} ${folder}/a`)).toBe('700\n600')
  })
})
