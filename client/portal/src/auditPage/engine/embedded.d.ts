// SPDX-License-Identifier: Apache-2.0
/** The constants that buildAuditPage.js substitutes. */

/** The bundle of worker.ts. */
declare const WORKER_SOURCE: string;
/** The WebAssembly module in base64. It is defined only in the worker. */
declare const MODULE_BASE64: string;
