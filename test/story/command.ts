/** The commands of a story; README.md beside this file explains them. */
import { invariant, expectDefined } from '#base/assert.ts'
import { isProposable } from '#consensus/paxos/readable.ts'
import { value } from '../standalone/consensus/paxos/fixture.ts'
import type { Monitor, Sent, StoryCluster } from './cluster.ts'
import { operationOf, statusText } from './text.ts'

type Command = (cluster: StoryCluster, args: readonly string[]) => void

/** A cluster that settles at all needs far fewer messages. */
const MESSAGES_MAX = 1000

const eachMonitor =
  (run: (cluster: StoryCluster, monitor: Monitor) => void): Command =>
  (cluster, args) => {
    for (const arg of args) run(cluster, expectDefined(cluster.monitors[Number(arg)], `monitor ${arg}`))
  }

/** For each connection, written `0->1`, its oldest message. */
const eachMessage =
  (run: (cluster: StoryCluster, sent: Sent) => void): Command =>
  (cluster, args) => {
    for (const arg of args) {
      const sent = cluster.net.find(({ from, to }) => `${from}->${to}` === arg)
      run(cluster, expectDefined(sent, `a message ${arg}`))
    }
  }

const status = (cluster: StoryCluster): void => {
  cluster.lines = [...statusText(cluster)]
}

const COMMANDS: Readonly<Record<string, Command>> = {
  cluster: (cluster, [size]) => cluster.begin(Number(size)),
  start: eachMonitor((cluster, monitor) => cluster.start(monitor)),
  stop: eachMonitor((cluster, monitor) => cluster.stop(monitor)),
  elect: eachMonitor((cluster, monitor) =>
    cluster.elect(
      monitor,
      cluster.monitors.length === 1
        ? { _tag: 'StandaloneVictory' }
        : { _tag: 'StartElection', scores: cluster.scores },
    ),
  ),
  propose: (cluster, [text = '']) => {
    const leader = expectDefined(
      cluster.monitors.find(({ paxos }) => isProposable(paxos)),
      'an active leader',
    )
    cluster.agree(leader, { _tag: 'Propose', value: value(text), now: cluster.now })
  },
  deliver: eachMessage((cluster, sent) => cluster.deliver(sent)),
  drop: eachMessage((cluster, sent) => {
    cluster.net = cluster.net.filter((other) => other !== sent)
  }),
  settle: (cluster, [before]) => {
    for (let count = 0; ; count++) {
      const sent = cluster.net.find((one) => cluster.isOpen(one))
      if (sent === undefined || operationOf(sent) === before) break
      invariant(count < MESSAGES_MAX, 'messages lead to messages without end')
      cluster.deliver(sent)
    }
    status(cluster)
  },
  cut: eachMonitor((cluster, { rank }) => {
    cluster.cutOff = [...cluster.cutOff, rank]
  }),
  heal: (cluster) => {
    cluster.cutOff = []
  },
  time: (cluster, [length]) => {
    const seconds = expectDefined(/^\+(\d+)s$/.exec(length ?? '')?.[1], 'a time like +5s')
    cluster.pass(1000 * Number(seconds))
    cluster.lines.unshift(`now ${cluster.now / 1000}s`)
  },
  status,
}

/** Runs one line and returns what it shows. */
export const runCommand = (cluster: StoryCluster, line: string): string => {
  const [verb = '', ...args] = line.split(' ')
  cluster.lines = []
  expectDefined(COMMANDS[verb], `the command of "${line}"`)(cluster, args)
  return cluster.lines.join('\n') || 'ok'
}
