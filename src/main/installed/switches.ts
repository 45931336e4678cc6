/**
 * Recognises the switches of Chromium and Electron, and those that operating systems add. Chromium has too many to list
 * and ignores unknown ones, so most are matched by their first word.
 */
const FAMILIES =
  `allow app audio auth auto autoplay blink crash dbus diagnostic disable disk dns enable explicitly field
  force gpu gtk headless high host ignore in js log max media net num original ozone password proxy remote renderer
  secure service show single source squirrel ssl start test top touch trace ui unsafely use user utility wayland webrtc
  window wm xdg`.split(/\s+/)

const NAMES = `class display headless incognito kiosk lang name no-default-browser-check no-deprecation no-first-run
  no-proxy-server no-sandbox no-zygote no-zygote-sandbox throw-deprecation updated v vmodule`.split(/\s+/)

export function isChromiumSwitch(arg: string): boolean {
  // macOS passes a process serial number to an app that the Finder starts.
  if (arg.startsWith('-psn_')) return true
  const name = /^--([^=]+)/.exec(arg)?.[1] ?? ''
  return NAMES.includes(name) || FAMILIES.some((family) => name.startsWith(`${family}-`))
}
