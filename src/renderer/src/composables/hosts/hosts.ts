import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import type { HostPrompt, HostConnectionTrace } from '#contract/hosts'
import { useConsole } from '../connection/console'
import { useStream } from '../connection/useStream'
import { hostConnectionState, type HostConnectionState } from './connection-state'

/** SSH hosts: the connection trace of each, and the pending prompts. */
export const useHosts = defineStore('hosts', () => {
  const client = useConsole()
  const ways = shallowRef<readonly HostConnectionTrace[]>([])
  const questions = shallowRef<readonly HostPrompt[]>([])
  /** True while the user has approved several hosts at once, whose new keys are then shown together. */
  const groupsKeys = shallowRef(false)
  useStream('hosts.watch', {}, (all) => (ways.value = all))
  useStream('hosts.questions', {}, (all) => (questions.value = all))

  const way = (name: string): HostConnectionTrace | null => ways.value.find((each) => each.name === name) ?? null
  const stateOf = (name: string): HostConnectionState =>
    questions.value.some(({ host }) => host === name) ? 'asking' : hostConnectionState(way(name)?.steps ?? [])
  /** Responds to a prompt; null declines. The failure for a prompt already handled in another window is ignored. */
  const answer = (questionId: string, text: string | null, keep = false): void =>
    void client.call('hosts.answer', { questionId, answer: text, keep })
  return { ways, questions, groupsKeys, way, stateOf, answer }
})
