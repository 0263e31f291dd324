/**
 * The exports of the package `monclave`: a cluster inside a program, and a client of Ceph's monitors. See docs/library.md.
 *
 * @module monclave
 */
export { startCluster } from './start-cluster.ts'
export { CommandError, connect } from './client.ts'
export type { ClusterOptions } from './cluster-options.ts'
export type { BaseClusterOptions, Cluster, DaemonOptions, S3Config } from './contract.ts'
export type { GatewayIdentity, GatewayOptions, GatewayUser } from '../launch/gateway/gateway-options.ts'
export type { ClusterEvent } from './cluster-event.ts'
export type { Client, CommandArguments, ConnectOptions } from './client.ts'
export type { LogLevel } from '#service/contract.ts'
export type { LogLine } from './log-feed.ts'
export type { Maps } from './map-feed.ts'
export type { SimulatedOsds } from './simulation.ts'
export type { SimulationOptions } from '../launch/simulated-kind.ts'
export type { SimulationStatus } from '../simulation/contract.ts'
export type { Quorum } from './quorum.ts'
export type { Health, ResultKey, ResultOf, Results } from './result.ts'
