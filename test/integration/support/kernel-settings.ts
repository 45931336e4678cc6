// What a container runtime or a kubelet would change on the whole machine if it escaped its namespaces. A test takes it
// before the start and after the stop, from the machine's own namespaces, and expects both to be equal.
import { readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'

const SYSCTL_FOLDERS = ['kernel', 'vm', 'fs', 'net/core', 'net/ipv4', 'net/bridge', 'net/netfilter']
/** Counters, and the settings of interfaces that other tests make. */
const CHANGES_BY_ITSELF =
  /\/(random|pty|quota|binfmt_misc|neigh)\/|\/conf\/(?!all|default)|(-nr|-state|_count|ns_last_pid|stat_refresh|perf_event_max_sample_rate)$/
/** Kubelets, containerd and Docker name their cgroups so. */
const RUNTIME_CGROUP = /kube|k8s|docker|containerd|moby/

function orNothing<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    // Write-only, or absent from this kernel.
    return undefined
  }
}

const namesIn = (folder: string, recursive: boolean): string[] =>
  (orNothing(() => readdirSync(folder, { recursive, encoding: 'utf8' })) ?? []).map((name) => path.join(folder, name))

export function kernelSettings(): { sysctls: Record<string, string | undefined>; cgroups: string[]; mounts: string[] } {
  const files = SYSCTL_FOLDERS.flatMap((folder) => namesIn(`/proc/sys/${folder}`, true))
  const hierarchies = namesIn('/sys/fs/cgroup', false)
  return {
    sysctls: Object.fromEntries(
      files
        .filter((file) => !CHANGES_BY_ITSELF.test(file))
        .map((file) => [file, orNothing(() => readFileSync(file, 'utf8'))]),
    ),
    cgroups: [...hierarchies, ...hierarchies.flatMap((folder) => namesIn(folder, false))].filter((name) =>
      RUNTIME_CGROUP.test(name),
    ),
    // `ip netns add` of other tests mounts there.
    mounts: readFileSync('/proc/self/mounts', 'utf8')
      .split('\n')
      .filter((line) => !line.includes(' /run/netns')),
  }
}
