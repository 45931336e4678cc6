import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import type { Repair } from '#console/operations/repair/hook'
import { flagsScript, parseFlags } from './first-start'

const HOST = `systemctl() { [ "$1" = show ] && echo '/env (ignore_errors=yes)' || echo 'Environment=ETCD_NAME=%H'; }
as_reader() { printf '%s\\n' "$FILE"; }`
const TLS = { 'peer-cert-file': '/p.crt', 'data-dir': '/d' }

test.each([
  [{ start: "etcd --peer-cert-file /p.crt '--data-dir=/d' --cert-file=/c.crt" }, ''],
  [{ start: 'systemctl start etcd' }, '#ETCD_WAL_DIR=/w\nETCD_PEER_CERT_FILE="/p.crt"\nETCD_DATA_DIR=/d'],
  [
    { start: 'run', configFile: '/etcd.yaml' },
    "wal-dir:\npeer-transport-security:\n  cert-file: '/p.crt'\nclient-transport-security:\n  cert-file: /c.crt\ndata-dir: /d",
  ],
])('the peer certificate of %j is found', (service, FILE) => {
  const script = `${HOST}\n${flagsScript({ service } as Repair)}`
  expect(parseFlags(execFileSync('sh', ['-c', script], { encoding: 'utf8', env: { ...process.env, FILE } }))).toEqual(
    TLS,
  )
})
