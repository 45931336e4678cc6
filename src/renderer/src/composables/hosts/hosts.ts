import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import type { HostQuestion, HostWay } from '../../../../contract/hosts'
import { useConsole } from '../connection/console'
import { useStream } from '../connection/useStream'
import { wayState, type WayState } from './way'

/** Other machines as the console meets them: the way to each, and what it asks a person. */
export const useHosts = defineStore('hosts', () => {
  const client = useConsole()
  const ways = shallowRef<readonly HostWay[]>([])
  const questions = shallowRef<readonly HostQuestion[]>([])
  useStream('hosts.watch', {}, (all) => (ways.value = all))
  useStream('hosts.questions', {}, (all) => (questions.value = all))

  const way = (name: string): HostWay | null => ways.value.find((each) => each.name === name) ?? null
  const stateOf = (name: string): WayState =>
    questions.value.some(({ host }) => host === name) ? 'asking' : wayState(way(name)?.steps ?? [])
  /** Null: no. A question that another window has answered meanwhile needs no word. */
  const answer = (questionId: string, text: string | null, keep = false): void =>
    void client.call('hosts.answer', { questionId, answer: text, keep })
  return { ways, questions, way, stateOf, answer }
})
