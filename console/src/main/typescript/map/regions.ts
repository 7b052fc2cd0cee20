import type { MemberCluster } from "../api/types";

/** Longitude and latitude in degrees, in the order of GeoJSON. */
export type Coordinates = [number, number];

/** The annotation that places a member on the map, as "LATITUDE,LONGITUDE". */
export const COORDINATES_ANNOTATION = "portolan.dev/coordinates";

/** The approximate latitude and longitude of the regions of AWS, Google Cloud and Azure, whose names do not overlap. */
const SITES: [number, number, string][] = [
  [52.4, 4.9, "westeurope"], // Amsterdam
  [26.1, 50.6, "me-south-1"], // Bahrain
  [13.8, 100.5, "ap-southeast-7"], // Bangkok
  [52.5, 13.4, "europe-west10 germanynorth"], // Berlin
  [35.2, 129.1, "koreasouth"], // Busan
  [51.0, -114.1, "ca-west-1"], // Calgary
  [-35.3, 149.1, "australiacentral australiacentral2"], // Canberra
  [-33.9, 18.4, "af-south-1 southafricawest"], // Cape Town
  [51.5, -3.2, "ukwest"], // Cardiff
  [13.1, 80.3, "southindia"], // Chennai
  [41.1, -104.8, "westcentralus"], // Cheyenne
  [41.9, -87.6, "northcentralus"], // Chicago
  [40.0, -83.0, "us-east-2 us-east5 us-gov-east-1"], // Columbus
  [32.8, -96.8, "us-south1"], // Dallas
  [26.4, 50.1, "me-central2"], // Dammam
  [28.6, 77.2, "asia-south2"], // Delhi
  [25.3, 51.5, "me-central1 qatarcentral"], // Doha
  [25.2, 55.3, "me-central-1 uaenorth"], // Dubai
  [53.3, -6.3, "eu-west-1 northeurope"], // Dublin
  [53.4, 6.8, "europe-west4"], // Eemshaven
  [50.1, 8.7, "eu-central-1 europe-west3 germanywestcentral"], // Frankfurt
  [60.6, 27.2, "europe-north1"], // Hamina
  [22.3, 114.2, "ap-east-1 asia-east2 eastasia"], // Hong Kong
  [17.4, 78.5, "ap-south-2"], // Hyderabad
  [41.6, -93.6, "us-central1 centralus"], // Iowa
  [-6.2, 106.8, "ap-southeast-3 asia-southeast2 indonesiacentral"], // Jakarta
  [-26.2, 28.0, "africa-south1 southafricanorth"], // Johannesburg
  [3.1, 101.7, "ap-southeast-5 malaysiawest"], // Kuala Lumpur
  [36.2, -115.1, "us-west4"], // Las Vegas
  [51.5, -0.1, "eu-west-2 europe-west2 uksouth"], // London
  [34.1, -118.2, "us-west2"], // Los Angeles
  [40.4, -3.7, "europe-southwest1 spaincentral"], // Madrid
  [-37.8, 145.0, "ap-southeast-4 australia-southeast2 australiasoutheast"], // Melbourne
  [45.5, 9.2, "eu-south-1 europe-west8 italynorth"], // Milan
  [45.5, -73.6, "ca-central-1 northamerica-northeast1"], // Montreal
  [19.1, 72.9, "ap-south-1 asia-south1 westindia"], // Mumbai
  [45.7, -120.4, "us-west-2 us-west1 us-gov-west-1"], // Oregon
  [34.7, 135.5, "ap-northeast-3 asia-northeast2 japanwest"], // Osaka
  [59.9, 10.8, "norwayeast"], // Oslo
  [48.9, 2.4, "eu-west-3 europe-west9 francecentral"], // Paris
  [33.4, -112.1, "westus3"], // Phoenix
  [18.5, 73.9, "centralindia"], // Pune
  [46.8, -71.2, "canadaeast"], // Quebec
  [20.6, -100.4, "mx-central-1 northamerica-south1 mexicocentral"], // Querétaro
  [40.8, -111.9, "us-west3"], // Salt Lake City
  [29.4, -98.5, "southcentralus"], // San Antonio
  [37.8, -122.4, "us-west-1 westus"], // San Francisco
  [-33.4, -70.7, "southamerica-west1 chilecentral"], // Santiago
  [-23.6, -46.6, "sa-east-1 southamerica-east1 brazilsouth"], // São Paulo
  [37.6, 127.0, "ap-northeast-2 asia-northeast3 koreacentral"], // Seoul
  [1.4, 103.8, "ap-southeast-1 asia-southeast1 southeastasia"], // Singapore
  [33.2, -80.0, "us-east1"], // South Carolina
  [50.5, 3.8, "europe-west1"], // St. Ghislain
  [59.3, 18.1, "eu-north-1 europe-north2 swedencentral"], // Stockholm
  [-33.9, 151.2, "ap-southeast-2 australia-southeast1 australiaeast"], // Sydney
  [24.1, 120.5, "ap-east-2 asia-east1"], // Taiwan
  [32.1, 34.8, "il-central-1 me-west1 israelcentral"], // Tel Aviv
  [35.7, 139.7, "ap-northeast-1 asia-northeast1 japaneast"], // Tokyo
  [43.7, -79.4, "northamerica-northeast2 canadacentral"], // Toronto
  [45.1, 7.7, "europe-west12"], // Turin
  [38.0, -78.0, "us-east-1 us-east4 eastus eastus2"], // Virginia
  [52.2, 21.0, "europe-central2 polandcentral"], // Warsaw
  [47.2, -119.9, "westus2"], // Washington
  [41.6, -0.9, "eu-south-2"], // Zaragoza
  [47.4, 8.5, "eu-central-2 europe-west6 switzerlandnorth"], // Zurich
];

const REGIONS = new Map(
  SITES.flatMap(([latitude, longitude, regions]) =>
    regions.split(" ").map((region): [string, Coordinates] => [region, [longitude, latitude]]),
  ),
);

/** Returns a member's position by its annotation, or else by its region. An invalid annotation gives none. */
export function locate({ metadata, spec }: MemberCluster): Coordinates | undefined {
  const annotation = metadata.annotations?.[COORDINATES_ANNOTATION];
  if (annotation === undefined) return REGIONS.get(spec.region ?? "");
  const [, latitude = NaN, longitude = NaN] = /^\s*([-+.\d]+)\s*,\s*([-+.\d]+)\s*$/.exec(annotation)?.map(Number) ?? [];
  return Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180 ? [longitude, latitude] : undefined;
}
