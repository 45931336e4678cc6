/** What Electron does differently on other platforms and versions. Electron is faked here, after its documentation. */
import type { EventEmitter } from 'node:events'
import { afterEach, expect, it, vi } from 'vitest'
import { openWindow, type WindowSettings } from './main-window'
import { notify } from './notifications'
import { seal, unseal } from './secrets'

const fake = vi.hoisted(() => ({ show: vi.fn(), backend: 'gnome_libsecret', prefix: 'v11' }))
vi.mock('electron', async () => {
  const { EventEmitter } = await import('node:events')
  return {
    BrowserWindow: class extends EventEmitter {
      readonly webContents = new EventEmitter()
      readonly show = fake.show
      readonly isDestroyed = () => false
      readonly loadURL = () => Promise.resolve()
    },
    // As macOS treats an unsigned app.
    Notification: class extends EventEmitter {
      static readonly isSupported = () => true
      readonly show = () => this.emit('failed', {}, 'not allowed')
    },
    nativeTheme: new EventEmitter(),
    screen: { getAllDisplays: () => [] },
    // Without the synchronous calls, which Electron 46 removes.
    safeStorage: {
      getSelectedStorageBackend: () => fake.backend,
      isAsyncEncryptionAvailable: async () => true,
      encryptStringAsync: async (text: string) => Buffer.from(fake.prefix + text),
      decryptStringAsync: async (sealed: Buffer) => ({
        result: sealed.toString().slice(fake.prefix.length),
        shouldReEncrypt: false,
      }),
    },
  }
})
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
  fake.show.mockClear()
})

const log = { write: () => undefined }
const open = (): EventEmitter =>
  openWindow({ state: { state: { bounds: null, zoomLevel: 0 } }, log } as unknown as WindowSettings)

it.each([
  [true, 0],
  [false, 3_000],
])('the window is shown once (it paints while hidden: %s), after %d ms', async (paints, afterMs) => {
  vi.useFakeTimers()
  const window = open()
  if (paints) window.emit('ready-to-show')
  expect(fake.show).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(afterMs)
  expect(fake.show).toHaveBeenCalledOnce()
  window.emit('ready-to-show')
  await vi.runAllTimersAsync()
  expect(fake.show).toHaveBeenCalledOnce()
})

it.each([
  ['linux', 'gnome_libsecret', 'v11', true],
  ['linux', 'gnome_libsecret', 'v10', false],
  ['linux', 'basic_text', 'v10', false],
  ['darwin', 'unknown', 'v10', true],
] as const)('on %s with %s, a secret sealed as %s is kept: %s', async (platform, backend, prefix, isKept) => {
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform)
  Object.assign(fake, { backend, prefix })
  const sealed = await seal('secret', log)
  expect(sealed && (await unseal(sealed, log))).toBe(isKept ? 'secret' : null)
})

it('a notification that the system refuses is reported', () => {
  const onFailed = vi.fn()
  notify(
    { kind: 'notify', title: 'west', body: 'Writes have stopped.', clusterId: null, critical: true },
    () => undefined,
    onFailed,
  )
  expect(onFailed).toHaveBeenCalledWith('not allowed')
})
