/** The drain guard, port-forward and failure domains, with real kubelets. Needs root and ROOT_TESTS=1. */
import { readFileSync } from 'node:fs'
import { request } from 'node:https'
import { text } from 'node:stream/consumers'
import path from 'node:path'
import { expect, onTestFailed, onTestFinished, test } from 'vitest'
import { CONTEXT, ControlPlane } from '../../integration/engines/support/kubernetes'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { programsOf } from '../../integration/engines/support/versions'
import { quorate, run } from '../../integration/support/quorate'
import { until } from '../../integration/support/until'
import { etcdPod, INDEXES, NAMESPACE, podName, signalEtcd } from './support/etcd-pods'
import { describeIsolated } from './support/isolation'
import { nodeName, startNodes } from './support/kubelets'

const PODS = `/api/v1/namespaces/${NAMESPACE}/pods`
const VIA = `k8s://${CONTEXT}/${NAMESPACE}`

async function startKubernetes() {
  const plane = await ControlPlane.start({ apiServerFlags: () => ['--kubelet-preferred-address-types=InternalIP'] })
  const { servers } = plane
  onTestFinished(() => plane.close())
  await startNodes(servers, INDEXES, plane.kubeconfig)
  const kubectl = [
    path.join(programsOf('kubernetes-client') ?? '', 'kubectl'),
    `--kubeconfig=${plane.kubeconfig}`,
  ] as const
  /** Returns the pod's address once it runs. */
  const createPod = async (index: number): Promise<string> => {
    await until(
      'the old pod to end',
      PATIENCE_MS,
      async () => (await plane.request(PODS, etcdPod(index))).status === 201,
    )
    const addressOf = async (): Promise<string | undefined> =>
      /"phase":"Running".*"podIP":"([\d.]+)"/.exec((await plane.request(`${PODS}/${podName(index)}`)).text)?.[1]
    return until('the pod to run', PATIENCE_MS, addressOf, () => servers.logOf(nodeName(index)).slice(-4_000))
  }
  const evict = (index: number, deleteOptions: object = {}) =>
    plane.request(`${PODS}/${podName(index)}/eviction`, {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name: podName(index) },
      deleteOptions,
    })
  const apply = (manifest: string) => servers.run([...kubectl, 'apply', '-f', servers.file('manifest.yaml', manifest)])
  await plane.request('/api/v1/namespaces', { metadata: { name: NAMESPACE } })
  return { plane, servers, kubectl, createPod, evict, apply, addresses: await Promise.all(INDEXES.map(createPod)) }
}

async function succeeds(...argv: string[]): Promise<string> {
  const { code, stdout, stderr } = await run(...argv)
  expect(code, `quorate ${argv.join(' ')}\n${stdout}${stderr}`).toBe(0)
  return stdout
}

/** Returns the server's address. */
function serve(config: string, data: readonly string[]): Promise<string> {
  const { child, told, ended } = quorate(['serve', '--config', config, ...data])
  onTestFailed(() => console.error(told.stderr))
  onTestFinished(async () => void (child.kill(), await ended))
  const url = () => /Quorate is at (\S+)/.exec(told.stdout + told.stderr)?.[1]
  return until('the server', PATIENCE_MS, url, () => told.stderr)
}

/** Calls a webhook as an API server does. Returns the body of the response. */
function review(url: string, certificateFile: string, index: number, dryRun = false): Promise<string> {
  const asked = {
    uid: 'u',
    resource: { resource: 'pods' },
    subResource: 'eviction',
    namespace: NAMESPACE,
    name: podName(index),
    dryRun,
  }
  return new Promise((resolve, reject) => {
    request(url, { method: 'POST', ca: readFileSync(certificateFile) }, (response) => resolve(text(response)))
      .on('error', reject)
      .end(JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request: asked }))
  })
}

async function story(): Promise<void> {
  const { plane, servers, kubectl, createPod, evict, apply, addresses } = await startKubernetes()
  const data = ['--data', servers.folder('quorate')]
  const printed = async (...argv: string[]): Promise<string> => (await run(...argv, ...data)).stdout
  const untilWell = () =>
    until(
      'three voters',
      PATIENCE_MS,
      async () => (await printed('status')).includes('3 of 3'),
      () => printed('status'),
    )
  await expect(fetch(`http://${addresses[0]}:2379/version`, { signal: AbortSignal.timeout(3_000) })).rejects.toThrow()

  // From here on, Quorate has only the rights of its own manifest.
  await apply(await succeeds('k8s', 'guard-manifest', '--only', 'rbac', '--namespace', NAMESPACE, ...data))
  plane.tokens.monitor = await servers.run([...kubectl, 'create', 'token', 'quorate'])
  const kubeconfig = plane.kubeconfigOf('monitor')
  const found = await succeeds('hosts', VIA, '--what-runs', '--kubeconfig', kubeconfig)
  for (const index of INDEXES) expect(found).toMatch(new RegExp(`${podName(index)} +${nodeName(index)} +zone-${index}`))
  const attach = /quorate (cluster attach .*)/.exec(found)?.[1]?.split(' ') ?? []
  const [address, laptop] = [attach[2], ['--data', servers.folder('laptop')]]
  await serve(servers.file('empty.yaml', 'settings: {}'), laptop)
  await succeeds(...attach, ...laptop)
  await until('the attached cluster', PATIENCE_MS, async () =>
    (await run('status', ...laptop)).stdout.includes('3 of 3'),
  )

  const config = {
    server: { tls: { certFile: plane.certificateFile, keyFile: plane.keyFile } },
    clusters: [{ name: 'store', address, via: VIA, kubeconfig }],
    drainGuard: { secretFile: servers.file('guard.secret', 'the secret of this test'), grantLifetime: '10s' },
    ha: { etcd: `http://127.0.0.1:${plane.etcdPort}` },
  }
  const file = servers.file('quorate.yaml', JSON.stringify(config))
  const urls = [await serve(file, data), await serve(file, ['--data', servers.folder('standby')])]
  await untilWell()
  for (const index of INDEXES)
    expect(await succeeds('impact', nodeName(index), ...data)).toContain(`The cluster would lose ${podName(index)}.`)
  expect((await run('impact', nodeName(0), 'zone-1', ...data)).code).toBe(4)

  const manifest = await succeeds('k8s', 'guard-manifest', '--ca-file', plane.certificateFile, ...data)
  await apply(manifest)
  const drain = (name: string, ...more: string[]) => {
    servers.start(name, [...kubectl, 'drain', nodeName(1), ...more])
    return {
      output: () => servers.logOf(name),
      ended: () => until(name, PATIENCE_MS, () => servers.pidOf(name) === null),
    }
  }
  await until('the webhook to be called', PATIENCE_MS, async () => {
    const trial = drain('trial', '--dry-run=server')
    await trial.ended()
    return trial.output().includes('Quorate allowed the eviction of shop/etcd-1.')
  })
  expect((await evict(0, { dryRun: ['All'] })).status).toBe(201)

  // The drain starts at once: the guard does not wait for its regular polls to notice.
  signalEtcd(servers, 2, 'SIGSTOP')
  const real = drain('drain')
  const refusals = (): number => real.output().split('Quorate blocked the eviction of shop/etcd-1').length - 1
  await until('two refusals', PATIENCE_MS, () => refusals() >= 2 || servers.pidOf('drain') === null)
  expect(real.output()).toContain('(already unavailable: etcd-2).')
  expect((await plane.request(`${PODS}/etcd-1`)).text).not.toContain('deletionTimestamp')
  await until(
    'the hung one to be let go',
    PATIENCE_MS,
    async () => (await evict(2, { dryRun: ['All'] })).status === 201,
  )
  expect((await run('impact', nodeName(1), ...data)).code).not.toBe(0)
  signalEtcd(servers, 2, 'SIGCONT')
  await real.ended()
  expect(real.output()).toContain('node/node-1 drained')
  expect((await evict(0)).status).toBe(429)

  expect(await createPod(1)).not.toBe(addresses[1])
  await untilWell()
  const key = /drain-guard\/\S+/.exec(manifest)?.[0] ?? ''
  const ask = (server: number, index: number, dryRun = false) =>
    review(`${urls[server]}${key}`, plane.certificateFile, index, dryRun)
  const untilFree = () =>
    until('both servers to allow any one eviction', PATIENCE_MS, async () =>
      (await Promise.all([ask(0, 0, true), ask(1, 2, true)])).every((each) => each.includes('"allowed":true')),
    )
  expect(await review(`${urls[0]}${key}x`, plane.certificateFile, 0)).toBe('Not found.\n')
  await untilFree()
  expect((await Promise.all([ask(0, 0), ask(1, 2)])).toSorted()).toEqual([
    expect.stringMatching(/"allowed":false.*already unavailable/),
    expect.stringContaining('"allowed":true'),
  ])
  await untilFree()
  const statuses = (await Promise.all([evict(0), evict(2)])).map(({ status }) => status)
  expect(statuses.toSorted()).toEqual([201, 429])

  expect(await printed('events')).toContain('blocked the eviction of shop/etcd-1')
  expect(await printed('audit')).toMatch(/admin \(kubernetes\) +store +drainGuard\.evict +ok +.*pod=shop\/etcd-1/)
}

describeIsolated('real kubelets', import.meta.filename, () => {
  test('etcd in three pods is found, observed and guarded', story)
})
