import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { Code, GrpcError } from '#main/outgoing/grpc'
import { describe, expect, onTestFinished, test } from 'vitest'
import { diagnoseFailure, classifyGreeting, splitEndpoint } from '../../connection/transport'
import { fromSocketError, fromTlsError } from '../../connection/errors'
import { ETCD } from './description'
import { classifyGrpcError } from './grpc-errors'
import { EtcdMemberConnection } from './poll'
import { parseDebugVars } from './raft-status'

describe('who answers', () => {
  test.each([
    ['HTTP/1.1 200 OK\r\n\r\n{"etcdserver":"3.4.23","etcdcluster":"3.4.0"}', { kind: 'expected' }],
    [
      'HTTP/1.1 404 Not Found\r\nServer: nginx/1.22\r\n\r\n',
      { kind: 'http', what: 'an HTTP server (nginx/1.22, status 404 for /version)' },
    ],
    ['HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n', { kind: 'expects-tls' }],
    ['\x15\x03\x01\x00\x02\x02\x16', { kind: 'expects-tls' }],
    [
      'SSH-2.0-OpenSSH_9.2\r\n',
      { kind: 'other', what: expect.objectContaining({ en: 'it sent "SSH-2.0-OpenSSH_9.2.."' }) },
    ],
    ['', { kind: 'silent' }],
  ])('%j', (bytes, greeting) => {
    expect(classifyGreeting(Buffer.from(bytes, 'latin1'), ETCD)).toEqual(greeting)
  })

  test('endpoints', () => {
    expect(splitEndpoint('[fe80::1]:2379')).toEqual({ host: 'fe80::1', port: 2379 })
    expect(splitEndpoint('host:1')).toEqual({ host: 'host', port: 1 })
  })
})

const grpc = (code: number, details: string): GrpcError => new GrpcError(code, details)

describe('why it failed', () => {
  test.each([
    [grpc(Code.DEADLINE_EXCEEDED, 'Deadline exceeded'), 'unreachable', 'timeout'],
    [grpc(Code.UNAVAILABLE, 'connect ECONNREFUSED 127.0.0.1:1'), 'unreachable', 'refused'],
    [
      grpc(Code.INVALID_ARGUMENT, 'etcdserver: authentication failed, invalid user ID or password'),
      'auth-failed',
      'auth-failed',
    ],
    [grpc(Code.INVALID_ARGUMENT, 'etcdserver: user name is empty'), 'auth-failed', 'auth-failed'],
    [grpc(Code.PERMISSION_DENIED, 'etcdserver: permission denied'), 'auth-failed', 'auth-failed'],
    [grpc(Code.FAILED_PRECONDITION, 'etcdserver: authentication is not enabled'), 'auth-failed', 'auth-failed'],
    [grpc(Code.UNIMPLEMENTED, 'unknown service'), 'wrong-engine', 'unknown'],
  ])('%s', (error, code, reachability) => {
    expect(classifyGrpcError('a:1', error, 'status', 1_000)).toMatchObject({ code, reachability })
  })

  test.each([
    ['CERT_HAS_EXPIRED', 'has expired'],
    ['DEPTH_ZERO_SELF_SIGNED_CERT', 'not provided'],
    ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'not issued by the provided CA'],
    ['ERR_TLS_CERT_ALTNAME_INVALID', 'another name'],
    ['ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED', 'requires a client certificate'],
  ])('%s', (code, words) => {
    const told = fromTlsError('a:1', Object.assign(new Error(code), { code }), { ca: 'PEM' }, ETCD)
    expect(told.code).toBe('certificate-rejected')
    expect(told.message).toContain(words)
    expect(told.hint).not.toBe('')
  })

  test('no CA is blamed if none was given', () => {
    const error = Object.assign(new Error('unverified'), { code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' })
    expect(fromTlsError('a:1', error, {}, ETCD).message).toContain('the system does not trust')
  })

  test('a port that was closed and now hangs is a timeout', async () => {
    const server = createServer((socket) =>
      socket
        .on('error', () => undefined)
        .resume()
        .unref(),
    )
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = server.address() as AddressInfo
    await once(server.close(), 'close')
    const member = new EtcdMemberConnection(`127.0.0.1:${port}`, { tls: null, auth: null, tunnel: null })
    onTestFinished(() => {
      member.close()
      server.close()
    })
    expect(await member.poll(30_000)).toMatchObject({ connectionError: { reachability: 'refused' } })
    await once(server.listen(port, '127.0.0.1'), 'listening')
    expect(await member.poll(100)).toMatchObject({ connectionError: { reachability: 'timeout' } })
  })

  test('a port proxy that closes the connection during the TLS handshake has rejected no credentials', async () => {
    const proxy = createServer((socket) => socket.destroy())
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    const { port } = proxy.address() as AddressInfo
    const tls = { ca: null, certificate: null, key: null, serverName: null }
    const member = new EtcdMemberConnection(`127.0.0.1:${port}`, { tls, auth: null, tunnel: null })
    onTestFinished(() => {
      member.close()
      proxy.close()
    })
    expect(await member.poll(30_000)).toMatchObject({ connectionError: { reachability: 'unknown' } })
  })

  test('an unknown name is told as one', () => {
    expect(fromSocketError('nowhere.invalid:1', Object.assign(new Error('x'), { code: 'ENOTFOUND' }))).toMatchObject({
      step: 'dns',
      code: 'unreachable',
    })
  })

  test('a protocol error points at the peer port', () => {
    const error = grpc(Code.UNAVAILABLE, 'Protocol error')
    expect(classifyGrpcError('a:1', error, 'status', 1_000)).toMatchObject({
      message: 'The request to a:1 failed: Protocol error.',
      hint: expect.stringContaining('peer port'),
    })
  })

  test('a port that speaks HTTP explains a failed question', () => {
    const failure = classifyGrpcError('a:1', grpc(Code.UNAVAILABLE, 'Connection dropped'), 'status', 1_000)
    expect(
      diagnoseFailure(
        ETCD,
        'a:1',
        { connectionError: null, greeting: { kind: 'http', what: 'an HTTP server' } },
        failure,
      ).code,
    ).toBe('wrong-engine')
    expect(diagnoseFailure(ETCD, 'a:1', { connectionError: null, greeting: { kind: 'expected' } }, failure).code).toBe(
      'unreachable',
    )
  })
})

describe('/debug/vars', () => {
  test('numbers beyond 2^53 are read exactly', () => {
    const text =
      '{"cmdline":["etcd"],"memstats":{"a":{"b":1}},"raft.status":{"id":"8e","term":18446744073709551615,"raftState":"StateLeader",' +
      '"progress":{"8e":{"match":9007199254740993,"next":9007199254740994,"state":"StateReplicate"}},"leadtransferee":"0"},"z":1}'
    expect(parseDebugVars(text)).toEqual({
      id: '8e',
      leadtransferee: '0',
      raftState: 'StateLeader',
      term: 18446744073709551615n,
      progress: { '8e': { match: 9007199254740993n, next: 9007199254740994n, state: 'StateReplicate' } },
    })
  })

  test('the states of 3.3 get today’s names', () => {
    const text =
      '"raft.status":{"term":2,"raftState":"StateLeader","progress":{"8e":{"match":1,"next":2,"state":"ProgressStateSnapshot"}}}'
    expect(parseDebugVars(text)?.progress['8e']?.state).toBe('StateSnapshot')
  })

  test.each(['', '{}', '{"raft.status":', '{"raft.status":{"id":1}}', '{"raft.status": 7}'])('%j is none', (text) => {
    expect(parseDebugVars(text)).toBeNull()
  })
})
