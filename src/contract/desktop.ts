/** Calls that a window makes to Electron's main process. Everything else goes to the console service. */
import * as v from 'valibot'
import { call } from './define'

export const SAVED_FILE_BYTES_MAX = 64 * 1024 * 1024
const fileContent = v.union([
  v.pipe(v.string(), v.maxLength(SAVED_FILE_BYTES_MAX)),
  v.pipe(
    v.instance(Uint8Array),
    v.check((bytes) => bytes.byteLength <= SAVED_FILE_BYTES_MAX),
  ),
])

export const desktopContract = {
  /** Prompts for a path and writes the file. */
  'desktop.saveFile': call<{ readonly path: string | null }>('admin')(
    v.object({ suggestedName: v.pipe(v.string(), v.maxLength(120)), content: fileContent }),
    ['write-failed'],
  ),
  /** A PEM file chosen by the user. */
  'desktop.openTextFile': call<{ readonly name: string; readonly text: string } | null>('admin')(
    v.object({ title: v.pipe(v.string(), v.maxLength(120)) }),
    ['read-failed', 'too-large'],
  ),
  'desktop.openRecording': call<{ readonly name: string; readonly content: string } | null>('admin')(v.object({}), [
    'read-failed',
  ]),
  'desktop.choosePath': call<string | null>('admin')(
    v.object({ title: v.pipe(v.string(), v.maxLength(120)), mode: v.picklist(['open', 'save']) }),
    [],
  ),
  'desktop.readLog': call<string>('admin')(v.object({}), []),
  'desktop.startAtLogin': call<boolean | null>('admin')(v.object({ isOn: v.optional(v.boolean()) }), []),
} as const
export type DesktopContract = typeof desktopContract
