// SPDX-License-Identifier: Apache-2.0
/** The portal's public address, for everything that is printed or sent to other people. It is the page's own origin unless
 * somebody has entered another one in this browser, because an office may reach the portal by an address that nobody else can. */
import { keep, recall } from "./store";

const STORED = "site";
/** Names that only a local network resolves. */
const LOCAL_NAME = /\.(localhost|local|localdomain|lan|home|corp|internal|intranet|arpa)$/;

export interface Site {
  /** The beginning of links, such as "https://kezek.example.kz". */
  origin: string;
  /** The address as people read and type it, such as "kezek.example.kz". */
  name: string;
  /** Whether families probably cannot open it. */
  isInternal: boolean;
}

/** Parses an address with or without a scheme, and drops its path. Returns undefined if TEXT is not a web address. */
export function parseSite(text: string): Site | undefined {
  const [, scheme = "https", name] = /^(?:(https?):\/\/)?([^\s/\\?#@]*[^\s/\\?#@:])(?:[/?#]\S*)?$/.exec(text.trim().toLowerCase()) ?? [];
  if (!name) return undefined;
  let url: URL;
  try {
    url = new URL(`${scheme}://${name}`);
  } catch {
    return undefined;
  }
  const isDomain = /^([a-z\d-]+\.)+[a-z][a-z\d-]+$/.test(url.hostname) && !LOCAL_NAME.test(url.hostname);
  return { origin: url.origin, name, isInternal: scheme !== "https" || url.port !== "" || !isDomain };
}

/** Returns the public address. It needs a browser. */
export function publicSite(): Site {
  return parseSite(recall<string>(STORED) ?? "") ?? parseSite(location.origin) ?? { origin: location.origin, name: location.host, isInternal: true };
}

/** Remembers TEXT as the public address. An empty text restores the page's own origin. */
export const keepSite = (text: string): boolean => keep(STORED, text.trim() || undefined);
