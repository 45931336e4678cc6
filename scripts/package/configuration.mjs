// What electron-builder is told, for every kind of package.
import { rmSync } from 'node:fs'
import path from 'node:path'
import { inRoot } from '../setup/places.mjs'
import { setFuses } from './fuses.mjs'
import { manifest } from './stage.mjs'

/** By system: what is built if nothing is named, and what else can be where the tools are there. */
export const TARGETS = {
  linux: { usual: ['deb', 'tar.gz'], others: ['rpm', 'AppImage', 'dir'] },
  darwin: { usual: ['dmg'], others: ['dir'] },
  win32: { usual: ['nsis'], others: ['dir'] },
}

const linux = (name) => inRoot('resources', 'linux', name)

/**
 * Runs before signing. Takes out the launchers that start any folder as an app, and the update address that the
 * registry copy came with.
 */
async function afterPack({ appOutDir, packager }) {
  for (const name of ['app', 'default_app.asar', 'app-update.yml'])
    rmSync(path.join(packager.getResourcesDir(appOutDir), name), { recursive: true, force: true })
  await setFuses(
    path.join(appOutDir, { linux: 'quorate', darwin: 'Quorate.app', win32: 'Quorate.exe' }[process.platform]),
  )
}

/** @param staged the folder that stage.mjs has filled */
export function configuration({ electron, staged, output, isFast, isTrial }) {
  const installed = {
    afterInstall: linux('after-install'),
    afterRemove: linux('after-remove'),
    appArmorProfile: linux('apparmor-profile'),
  }
  const usr = `${path.join(staged, 'usr')}/=/usr`
  const trialVersion = isTrial ? ['--version', `${manifest.version}~trial`] : []
  const icon = inRoot('resources', 'icons', '512x512.png')
  return {
    appId: 'app.quorate.console',
    directories: { output },
    electronDist: electron.dist,
    electronVersion: electron.version,
    electronLanguages: ['en', 'en-US', 'en-GB', 'zh-CN', 'zh_CN', 'zh-TW', 'zh_TW'],
    npmRebuild: false,
    publish: null,
    extraResources: [{ from: path.join(staged, 'beside'), to: '.' }],
    afterPack,
    protocols: [{ name: 'Quorate', schemes: ['quorate'] }],
    linux: {
      executableName: 'quorate',
      icon: inRoot('resources', 'icons'),
      category: 'System;Monitor',
      synopsis: isTrial ? 'trial build for tests, not for use' : 'console for replicated systems',
      ...(isTrial && { artifactName: 'quorate-trial-not-for-use.${ext}' }),
      syncDesktopName: true,
      desktop: {
        entry: {
          GenericName: 'Cluster console',
          'GenericName[zh_CN]': '集群控制台',
          Keywords: 'cluster;quorum;replication;raft;etcd;',
        },
      },
      extraFiles: [{ from: linux('quorate'), to: 'bin/quorate' }],
    },
    deb: {
      ...installed,
      packageCategory: 'admin',
      compression: isFast ? 'gz' : 'xz',
      fpm: [...(isFast ? ['--deb-compression-level', '0'] : []), ...trialVersion, usr],
      depends: ['libgtk-3-0t64 | libgtk-3-0', 'libnss3', 'libasound2t64 | libasound2', 'libgbm1'],
      recommends: ['libnotify4', 'libsecret-1-0', 'xdg-utils', 'openssh-client', 'dbus-bin | dbus'],
    },
    rpm: { ...installed, fpm: [usr], depends: ['gtk3', 'nss', 'alsa-lib', 'mesa-libgbm'] },
    // Left out, this would be --no-sandbox.
    appImage: { executableArgs: [] },
    mac: {
      icon,
      category: 'public.app-category.developer-tools',
      hardenedRuntime: true,
      minimumSystemVersion: '13.0',
      extendInfo: {
        NSLocalNetworkUsageDescription: 'Quorate connects to the clusters and hosts that you attach.',
        // App Nap would delay polls while no window is open.
        NSAppSleepDisabled: true,
      },
      extraResources: [{ from: inRoot('resources', 'mac', 'quorate'), to: 'bin/quorate' }],
    },
    dmg: { writeUpdateInfo: false },
    win: { icon },
    nsis: {
      oneClick: false,
      deleteAppDataOnUninstall: false,
      differentialPackage: false,
      include: inRoot('resources', 'windows', 'installer.nsh'),
    },
  }
}
