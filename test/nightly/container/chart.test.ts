/** The Helm chart on a real API server. There is no kubelet: the test starts the server with the pod's files. */
import { mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { inRoot } from '#scripts/setup/places.mjs'
import { rbacObjects } from '#main/cli/k8s/manifest'
import { ControlPlane, isInstalled } from '../../integration/engines/support/kubernetes'
import { programsOf } from '../../integration/engines/support/versions'

const PATIENCE = { timeout: 60_000, interval: 250 }
const OPS = '/api/v1/namespaces/ops'

it.runIf(isInstalled())(
  'installs, upgrades, and has the API server ask the drain guard',
  { timeout: 300_000 },
  async () => {
    const plane = await ControlPlane.start()
    onTestFinished(() => plane.close())
    const { servers } = plane
    const get = async (route: string) => JSON.parse((await plane.request(route)).text)
    const helm = (...args: string[]) =>
      servers.run(
        [
          path.join(programsOf('kubernetes-helm') ?? '', 'helm'),
          '--kubeconfig',
          plane.kubeconfig,
          '-n',
          'ops',
          ...args,
        ],
        { HOME: servers.directory },
      )
    const install = (values: string) =>
      helm('upgrade', '--install', 'quorate', inRoot('resources/helm/quorate'), '--set', values)
    await plane.request('/api/v1/namespaces', {
      metadata: { name: 'ops', labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } },
    })
    await plane.request('/api/v1/namespaces', { metadata: { name: 'shop' } })
    await plane.request(`${OPS}/secrets`, { metadata: { name: 'own' }, stringData: { key: 'k'.repeat(32) } })

    await expect(install('image=')).rejects.toThrow('Set image')
    await expect(install('image=quorate,drainGuard.enabled=true')).rejects.toThrow('needs namespaces')
    await install('image=quorate')
    const webhooks = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations'
    expect((await get(webhooks)).items).toEqual([])
    const { data: generated } = await get(`${OPS}/secrets/quorate-generated`)
    const keyOf = async () => (await get(`${OPS}/secrets/quorate-key`)).data['secret.key']
    const key = await keyOf()
    expect(
      (await get('/apis/apps/v1/namespaces/ops/statefulsets/quorate')).spec.template.spec.containers,
    ).toMatchObject([{ env: [{ name: 'QUORATE_SECRET_KEY_FILE', value: '/run/quorate/key/secret.key' }] }])
    await install(
      'image=quorate,secret=own,encryptionKey=key,namespaces={shop},drainGuard.enabled=true,drainGuard.failurePolicy=Fail',
    )
    expect((await get(`${OPS}/secrets/quorate-generated`)).data).toEqual(generated)
    const { rules } = await get('/apis/rbac.authorization.k8s.io/v1/namespaces/shop/roles/quorate:ops:quorate')
    expect(rbacObjects({ namespace: 'ops', name: 'quorate' }, ['shop'])).toContainEqual(
      expect.objectContaining({ rules }),
    )

    const { spec } = (await get('/apis/apps/v1/namespaces/ops/statefulsets/quorate')).spec.template
    for (const namespace of ['ops', 'shop'])
      expect(
        await plane.request(`/api/v1/namespaces/${namespace}/pods`, { metadata: { name: 'p' }, spec }),
      ).toMatchObject({ status: 201 })
    const evict = () =>
      plane.request('/api/v1/namespaces/shop/pods/p/eviction?dryRun=All', {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name: 'p' },
      })
    await expect.poll(async () => (await evict()).text, PATIENCE).toContain('failed calling webhook')

    const inPod = (text: string): string => text.replaceAll(/\/(etc|run)\/quorate/g, `${servers.directory}$&`)
    const [{ volumeMounts, args, env }] = spec.containers
    for (const { name, mountPath } of volumeMounts) {
      const { secret, configMap } = spec.volumes.find((each: { name: string }) => each.name === name)
      if (!secret && !configMap) continue
      const { data } = await get(secret ? `${OPS}/secrets/${secret.secretName}` : `${OPS}/configmaps/${configMap.name}`)
      mkdirSync(inPod(mountPath), { recursive: true })
      for (const [file, text] of Object.entries<string>(data))
        writeFileSync(path.join(inPod(mountPath), file), secret ? Buffer.from(text, 'base64') : inPod(text))
    }
    // The control plane's Services have loopback addresses.
    const { clusterIP } = (await get(`${OPS}/services/quorate`)).spec
    servers.start(
      'quorate',
      [
        process.execPath,
        inRoot('out/main/cli.js'),
        ...args.map(inPod),
        '--listen',
        `${clusterIP}:8443`,
        '--data',
        servers.folder('data'),
      ],
      { [env[0].name]: inPod(env[0].value) },
    )
    await expect.poll(async () => `${(await evict()).text}${servers.logOf('quorate')}`, PATIENCE).toContain('"Success"')

    await helm('uninstall', 'quorate')
    expect((await get(webhooks)).items).toEqual([])
    expect((await get(`${OPS}/persistentvolumeclaims/quorate`)).metadata).toSatisfy(
      ({ name, deletionTimestamp }) => name && !deletionTimestamp,
    )
    await install('image=quorate')
    expect(await keyOf()).toBe(key)
  },
)
