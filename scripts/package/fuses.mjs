// The fuses of a package: switches inside of Electron's executable that no argument and no environment can undo.
import { flipFuses, FuseState, FuseV1Options, FuseVersion, getCurrentFuseWire } from '@electron/fuses'
import { SetupFailure } from '../setup/failure.mjs'

const FUSES = {
  RunAsNode: false,
  EnableCookieEncryption: true,
  EnableNodeOptionsEnvironmentVariable: false,
  EnableNodeCliInspectArguments: false,
  EnableEmbeddedAsarIntegrityValidation: true,
  OnlyLoadAppFromAsar: true,
  LoadBrowserProcessSpecificV8Snapshot: false,
  GrantFileProtocolExtraPrivileges: false,
  WasmTrapHandlers: true,
}

/** Returns the fuses that this Electron has, by name. */
export async function readFuses(executable) {
  const { version: _, ...wire } = await getCurrentFuseWire(executable)
  return Object.fromEntries(
    Object.entries(wire)
      .filter(([, state]) => state !== FuseState.REMOVED)
      .map(([at, state]) => [FuseV1Options[at] ?? `number ${at}`, state === FuseState.ENABLE]),
  )
}

/** Sets every fuse and reads it back. A fuse that a newer Electron brings has to be decided first. */
export async function setFuses(executable) {
  const known = Object.keys(await readFuses(executable)).filter((name) => name in FUSES)
  await flipFuses(executable, {
    version: FuseVersion.V1,
    resetAdHocDarwinSignature: process.platform === 'darwin',
    ...Object.fromEntries(known.map((name) => [FuseV1Options[name], FUSES[name]])),
  })
  const wrong = Object.entries(await readFuses(executable)).filter(([name, isOn]) => FUSES[name] !== isOn)
  if (wrong.length > 0)
    throw new SetupFailure(
      `These fuses are not set: ${wrong.map(([name]) => name).join(', ')}.`,
      'give each a value in scripts/package/fuses.mjs.',
    )
}
