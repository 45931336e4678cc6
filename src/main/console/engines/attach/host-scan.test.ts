import { expect, test } from 'vitest'
import { ENGINES } from '../driver-table'
import { findCandidates, parseScanOutput } from './host-scan'

test('a host that sends more than the script would is cut short before any pattern reads it', () => {
  const {
    processes: [process],
  } = parseScanOutput(`process 0 server ${'x'.repeat(100_000)}\nfile /a.conf\n${'line \n'.repeat(1_000)}`)
  expect([process?.command.length, process?.files[0]?.text.length]).toEqual([16_000, 40])
})

test('a server in a container is tried at the ports that publish its own', () => {
  const proxy = (outer: number, inner: number): string =>
    `process 0 docker-proxy /usr/bin/docker-proxy -proto tcp -host-ip 0.0.0.0 -host-port ${outer} -container-ip 172.18.0.2 -container-port ${inner}
listens 0: 00000000:${outer.toString(16).toUpperCase()} 00000000:0000 0A 0:0 0:0 0 0 0 ${outer}`
  const scan = parseScanOutput(['process 999 server server *:6379', proxy(6380, 6379), proxy(8080, 80)].join('\n'))
  const [candidate] = findCandidates(ENGINES[0], { programs: ['server'], files: [], port: /:(\d+)/ }, scan)
  expect(candidate?.places).toMatchObject([{ host: '127.0.0.1', port: 6380 }])
})
