/** The splitter of address lists, for the command line and the window. */

/** A pattern for what separates addresses: white space, commas and semicolons, also the Chinese ones. */
export const ADDRESS_SEPARATOR = String.raw`[\s,;，；、]`
const SEPARATORS = new RegExp(`${ADDRESS_SEPARATOR}+`)

/** Splits "a:1/, [::1]:2," into its addresses, without trailing slashes. A Chinese colon counts as the plain one. */
export const splitAddresses = (text: string): string[] =>
  text
    .replaceAll('：', ':')
    .split(SEPARATORS)
    .map((each) => each.replace(/(?<=[^:/])\/+$/, ''))
    .filter((each) => each !== '')

/** Starts the address of a Kubernetes context, or of one of its namespaces. */
export const KUBERNETES_SCHEME = 'k8s://'
export const isKubernetesAddress = (text: string | undefined): boolean =>
  text?.toLowerCase().startsWith(KUBERNETES_SCHEME) === true

export const isContainerAddress = (text: string | undefined): boolean =>
  /^\s*(compose|container):\/\//i.test(text ?? '')

/** `compose://PROJECT`, `compose://PROJECT/SERVICE`, or `container://NAME` for a container without a project. */
export const containerAddressOf = (project: string, name = ''): string =>
  project === '' ? `container://${name}` : `compose://${project}${name && `/${name}`}`

/** A part that the address lacks is empty. */
export function parseContainerAddress(text: string): { readonly project: string; readonly name: string } | null {
  const match = /^(?:compose:\/\/(\w[\w.-]*)(?:\/(\w[\w.-]*))?|container:\/\/(\w[\w.-]*))\/?$/i.exec(text.trim())
  return match && { project: match[1]?.toLowerCase() ?? '', name: match[2] ?? match[3] ?? '' }
}

/** In place of a member's SSH host: the machine that the console runs on. */
export const THIS_MACHINE = 'local://'
